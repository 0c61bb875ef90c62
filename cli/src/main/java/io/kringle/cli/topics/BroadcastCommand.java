package io.kringle.cli.topics;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code broadcast M}: to every node of the ring. */
@Command(
    name = "broadcast",
    description = "Send a message to every node of the ring, and print how many heard it.",
    mixinStandardHelpOptions = true)
final class BroadcastCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "M", description = "The message.")
  private String message = "";

  @Option(
      names = "--flood",
      paramLabel = "HOPS",
      description =
          "Over all links, passed on so many times at most, for a ring that is torn; not counted.")
  private Optional<Integer> hops = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    hops.ifPresent(max -> ArgumentChecks.atLeast(1, "--flood", max));
    NodeClient http = node.connect();
    HttpRequest request =
        http.request("/v1/broadcast" + hops.map(max -> "?flood=" + max).orElse(""))
            .POST(HttpRequest.BodyPublishers.ofByteArray(message.getBytes(StandardCharsets.UTF_8)))
            .build();
    JsonNode answer = NodeClient.json(NodeClient.expect(http.send(request), 200, 202));
    System.out.println(node.json() ? answer.toString() : text(answer));
    return Exit.DONE;
  }

  private String text(JsonNode answer) {
    if (hops.isPresent()) {
      return "sent to " + answer.path("neighbours").asInt() + " neighbours";
    }
    String min = answer.path("exact").asBoolean() ? "" : "at least ";
    return "heard by " + min + answer.path("nodes").asInt() + " nodes";
  }
}
