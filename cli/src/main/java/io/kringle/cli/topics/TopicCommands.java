package io.kringle.cli.topics;

import io.kringle.BroadcastReach;
import io.kringle.ManycastReplies;
import io.kringle.PublishResult;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Terminal;
import io.kringle.grpc.http.FloodPaths;
import io.kringle.http.model.JsonBytes;
import io.kringle.pubsub.http.TopicJson;
import io.kringle.pubsub.http.TopicPaths;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends messages to the subscribers of a topic, to all nodes, or to the mesh. */
public final class TopicCommands {

  private TopicCommands() {}

  @Command(description = "Publish a message to every subscriber of a topic.")
  static void publish(
      @Mixin ClientOptions node,
      @Mixin HeaderOptions headers,
      @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.") String topic,
      @Parameters(index = "1", paramLabel = "MESSAGE", description = "The message.") String message,
      @Option(
              names = "--idempotency-key",
              paramLabel = "KEY",
              description =
                  "An ASCII idempotency key. For at least two minutes, a repeat with this key is"
                      + " not stored again, and another message with it fails.")
          Optional<String> key,
      @Option(
              names = "--ordering-key",
              paramLabel = "KEY",
              description = "A consumer group handles the messages of one key in order.")
          Optional<String> orderingKey) {
    node.print(
        headers
            .addTo(node.client().post(TopicPaths.TOPIC, topic), orderingKey)
            .idempotencyKey(key)
            .body(message),
        PublishResult.class,
        result -> "sequence " + result.sequence() + ", subscribers " + result.subscribers());
  }

  @Command(
      description = {
        "Send a message to one subscriber and print the reply.",
        "Exits with 3 if no subscriber of the topic accepts the message."
      })
  static int anycast(
      @Mixin ClientOptions node,
      @Mixin HeaderOptions headers,
      @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.") String topic,
      @Parameters(index = "1", paramLabel = "MESSAGE", description = "The message.") String message,
      @Option(
              names = "--order",
              paramLabel = "ORDER",
              defaultValue = "near",
              description =
                  "Order in which subscribers are tried: near (nearby and idle ones first), random"
                      + " or round-robin. Default: near.")
          String order,
      @Option(
              names = "--timeout",
              paramLabel = "TIME",
              defaultValue = "5s",
              description = "Maximum time to search for an accepting subscriber. Default: 5s.")
          Duration timeout,
      @Option(
              names = "--idempotent",
              description =
                  "Try another subscriber if the one that accepted the message fails or does not "
                      + "reply. The message may then be handled twice.")
          boolean idempotent,
      @Option(
              names = "--acceptors",
              paramLabel = "N",
              description =
                  "Deliver the message to the first N subscribers that accept it, and print each"
                      + " reply; exit 3 if fewer accept.")
          Optional<Integer> acceptors) {
    ArgumentChecks.matches(
        "near|random|round-robin", "--order", "near, random or round-robin", order);
    acceptors.ifPresent(count -> ArgumentChecks.atLeast(1, "--acceptors", count));
    NodeResponse response =
        headers
            .addTo(node.client().post(TopicPaths.ANYCAST, topic))
            .param("order", order)
            .serverTimeout(timeout)
            .flag("idempotent", idempotent)
            .param("acceptors", acceptors)
            .body(message)
            .send();
    if (acceptors.isEmpty()) {
      node.printValue(response.body(), json -> json.put("topic", topic));
      return Exit.DONE;
    }
    ManycastReplies result = response.as(ManycastReplies.class);
    if (node.json()) {
      System.out.println(response.text().strip());
    } else {
      result.replies().stream()
          .map(JsonBytes::of)
          .forEach(reply -> System.out.println(reply.value().or(reply::base64).orElse("")));
      Terminal.note(
          "%d of %d accepted, %d refused, %d unknown"
              .formatted(
                  result.replies().size(), acceptors.get(), result.refused(), result.unknown()));
    }
    return result.replies().size() == acceptors.get() ? Exit.DONE : Exit.NOT_FOUND;
  }

  @Command(description = {"Send a message to every node.", "Prints how many nodes received it."})
  static void broadcast(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "MESSAGE", description = "The message.") String message,
      @Option(
              names = "--flood",
              paramLabel = "HOPS",
              description =
                  "Broadcast by flooding: each node forwards the message to all nodes that it"
                      + " knows, for at most this many hops. Flooding works even in a damaged ring,"
                      + " but does not count the receivers.")
          Optional<Integer> hops) {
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

  @Command(description = "Send a message to every peer of the gRPC mesh.")
  static void flood(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "MESSAGE", description = "The message, at most 64 KiB.")
          String message,
      @Option(
              names = "--ttl",
              paramLabel = "DURATION",
              description = "How long peers accept the message, from 1s to 1d. Default: 30s.")
          Optional<Duration> timeToLive) {
    node.print(
        node.client().post(FloodPaths.FLOOD).param("ttl", timeToLive).body(message),
        PublishResult.class,
        result -> "sequence " + result.sequence() + " in the topic flood");
  }
}
