package io.kringle.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.DurationConverter;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.testkit.Pause;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code leave}: has a node leave its ring for good. */
@Command(
    name = "leave",
    description = {
      "Have the node that is talked to leave its ring for good: others are filled and take over"
          + " what it leads, then its process ends. To stop it for a while, end its process by"
          + " Ctrl-C or SIGTERM instead.",
      "It is refused, exit 1, where arcs would have too few copies without it. Ctrl-C ends this"
          + " command, not the leaving; --cancel does that."
    },
    mixinStandardHelpOptions = true)
final class LeaveCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(names = "--force", description = "Leave even if arcs have too few copies then.")
  private boolean force;

  @Option(
      names = "--within",
      paramLabel = "TIME",
      description = "How long it may take; after that the node stays (default: 10m).",
      converter = DurationConverter.class)
  private Duration within = Duration.ofMinutes(10);

  @Option(names = "--cancel", description = "Have a node that is leaving stay.")
  private boolean cancel;

  @Override
  public Integer call() throws InterruptedException {
    NodeClient http = node.connect();
    if (cancel) {
      HttpRequest stay = http.request("/v1/leave").DELETE().build();
      JsonNode now = NodeClient.json(NodeClient.expect(http.send(stay), 200));
      System.out.println(node.json() ? now.toString() : now.path("state").asText());
      return Exit.DONE;
    }
    ObjectNode body =
        CommandJson.MAPPER
            .createObjectNode()
            .put("force", force)
            .put("timeout", within.toMillis() + "ms");
    HttpRequest request =
        http.request("/v1/leave")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
            .build();
    JsonNode begun = NodeClient.json(NodeClient.expect(http.send(request), 202));
    begun
        .path("obstacles")
        .forEach(obstacle -> System.err.println("kringle: warning: " + obstacle.asText()));
    return follow(http, begun);
  }

  private int follow(NodeClient http, JsonNode begun) throws InterruptedException {
    int all = Math.max(1, begun.path("initialArcs").asInt());
    Progress progress = Progress.of("arcs given away", all);
    JsonNode now = begun;
    while (now.path("state").asText().equals("draining")) {
      progress.accept(all - now.path("arcs").asInt());
      Pause.of(POLL_INTERVAL);
      now = http.getJson("/v1/leave");
    }
    progress.finish();
    if (!now.path("state").asText().equals("left")) {
      throw new CommandFailure(Exit.FAILED, "the node stays: " + now.path("detail").asText());
    }
    awaitEnd(http);
    System.out.println(node.json() ? now.toString() : "left");
    return Exit.DONE;
  }

  /** Until nothing answers at its address any more. */
  private static void awaitEnd(NodeClient http) throws InterruptedException {
    boolean answers = true;
    while (answers) {
      try {
        http.getJson("/v1/leave");
        Pause.of(POLL_INTERVAL);
      } catch (CommandFailure gone) {
        answers = false;
      }
    }
  }
}
