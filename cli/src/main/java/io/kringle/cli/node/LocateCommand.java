package io.kringle.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.TerminalEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code locate K}: the nodes that keep a key. */
@Command(
    name = "locate",
    description = "Show the id of a key, its arc, its daddy node and the other replicas.",
    mixinStandardHelpOptions = true)
final class LocateCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "K", description = "The key.")
  private String key = "";

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("key", key);
    JsonNode place = node.connect().getJson("/v1/locate/" + NodeClient.segment(key));
    if (node.json()) {
      System.out.println(place);
      return Exit.DONE;
    }
    System.out.print(text(key, place));
    return Exit.DONE;
  }

  /** What {@code /v1/locate} tells of a key, in lines that fit a terminal. */
  static String text(String key, JsonNode place) {
    StringBuilder text = new StringBuilder();
    text.append("key      ").append(TerminalEscapes.text(key)).append('\n');
    text.append("id       ").append(place.path("id").asText()).append('\n');
    text.append(line("arc      ", ArcFormatter.range(place.path("arc"))));
    text.append("term    ").append(place.path("term").asLong()).append('\n');
    text.append(line("daddy    ", ArcFormatter.peer(place.path("leader"))));
    String first = "members  ";
    for (JsonNode member : place.path("members")) {
      text.append(line(first, member(member)));
      first = " ".repeat(first.length());
    }
    for (JsonNode learner : place.path("learners")) {
      List<String> facts = new ArrayList<>(member(learner));
      facts.add("being filled");
      text.append(line(first, facts));
    }
    text.append(LineWrapper.words("health   ", first.length(), ArcFormatter.health(place)));
    return text.toString();
  }

  private static String line(String first, List<String> facts) {
    return LineWrapper.lines(first, first.length(), "  ", facts);
  }

  private static List<String> member(JsonNode member) {
    List<String> facts = new ArrayList<>(ArcFormatter.peer(member));
    long lag = member.path("lag").asLong();
    if (lag > 0) {
      facts.add(lag + " entries behind");
    }
    return facts;
  }
}
