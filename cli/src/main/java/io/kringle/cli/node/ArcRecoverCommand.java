package io.kringle.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.LineWrapper;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code arc recover}: has one replica go on when a majority is gone for good. */
@Command(
    name = "recover",
    description = {
      "Have the replica of an arc at the node that is talked to go on alone, when a majority of the"
          + " arc's members is gone for good. What only the others had decided is lost, and they"
          + " give up their replicas when they come back. Without --accept-data-loss it is only"
          + " said what would be done; exit 2.",
      "It is refused, exit 1, while a majority is there, or where another survivor knows more."
    },
    mixinStandardHelpOptions = true)
final class ArcRecoverCommand implements Callable<Integer> {
  /** Below what stands behind the name of a line. */
  private static final int MARGIN = 9;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "ARC", description = "The arc's number, as 'arc list' shows it.")
  private String arc = "";

  @Option(names = "--accept-data-loss", description = "Do it.")
  private boolean accepted;

  @Option(
      names = "--half-filled",
      description = "Do it even if the replica has not received all records yet.")
  private boolean halfFilled;

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.arc(arc);
    NodeClient http = node.connect();
    ObjectNode body =
        CommandJson.MAPPER
            .createObjectNode()
            .put("acceptDataLoss", accepted)
            .put("acceptIncomplete", halfFilled);
    HttpRequest request =
        http.request("/v1/arcs/" + NodeClient.segment(arc) + "/recover")
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
            .build();
    JsonNode found = NodeClient.json(NodeClient.expect(http.send(request), 200));
    System.out.println(node.json() ? found.toString() : text(found));
    if (found.path("recovered").asBoolean()) {
      return Exit.DONE;
    }
    return found.path("obstacles").isEmpty() ? Exit.USAGE : Exit.FAILED;
  }

  /** What {@code /v1/arcs/…/recover} tells, in lines that fit a terminal. */
  static String text(JsonNode found) {
    StringBuilder text = new StringBuilder();
    text.append(LineWrapper.lines("arc      ", MARGIN, "  ", ArcFormatter.range(found)));
    text.append("records  about ").append(found.path("records").asLong()).append('\n');
    text.append("last     entry ")
        .append(found.path("lastIndex").asLong())
        .append(" of term ")
        .append(found.path("lastTerm").asLong())
        .append('\n');
    String first = "members  ";
    for (JsonNode member : found.path("members")) {
      List<String> facts = new ArrayList<>(ArcFormatter.peer(member));
      facts.add(member.path("state").asText());
      text.append(LineWrapper.lines(first, MARGIN + 2, "  ", facts));
      first = " ".repeat(MARGIN);
    }
    return text.append(verdict(found)).toString().stripTrailing();
  }

  private static String verdict(JsonNode found) {
    if (found.path("recovered").asBoolean()) {
      return "recovered: this replica goes on alone, and others are taken in";
    }
    if (!found.path("obstacles").isEmpty()) {
      StringBuilder text = new StringBuilder("It would be refused:");
      found
          .path("obstacles")
          .forEach(
              each ->
                  text.append('\n')
                      .append(LineWrapper.words("  ", 4, each.asText()).stripTrailing()));
      return text.toString();
    }
    String records =
        found.path("caughtUp").asBoolean()
            ? ""
            : " The records of this replica are not complete: --half-filled goes on with those"
                + " that are here.";
    return LineWrapper.words(
        "",
        0,
        "This replica would go on alone. Whatever the others have decided beyond its last entry"
            + " would be lost, and they would give up their replicas when they come back."
            + records
            + " Say --accept-data-loss to do it.");
  }
}
