package io.kringle.cli.topics;

import io.kringle.BroadcastReach;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Plural;
import io.kringle.pubsub.http.TopicJson;
import io.kringle.pubsub.http.TopicPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends a message to every node of the ring. */
@Command(
    name = "broadcast",
    description = "Send a message to every node, and print how many nodes received it.")
final class BroadcastCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "MESSAGE", description = "The message.")
  private String message = "";

  @Option(
      names = "--flood",
      paramLabel = "HOPS",
      description =
          "Broadcast by flooding: each node forwards the message to all nodes that it"
              + " knows, for at most this many hops. Flooding works even in a damaged ring, but"
              + " does not count the receivers.")
  private Optional<Integer> hops = Optional.empty();

  @Override
  public void run() {
    hops.ifPresent(max -> ArgumentChecks.atLeast(1, "--flood", max));
    NodeRequest request =
        node.client().post(TopicPaths.BROADCAST).param("flood", hops).body(message);
    if (hops.isPresent()) {
      node.print(
          request,
          TopicJson.Flooded.class,
          flood -> "sent to " + flood.neighbours() + " neighbours");
    } else {
      node.print(
          request,
          BroadcastReach.class,
          reach ->
              "received by "
                  + (reach.exact() ? "" : "at least ")
                  + Plural.of(reach.nodes(), "node"));
    }
  }
}
