package io.kringle.cli.topics;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.pubsub.http.TopicJson;
import io.kringle.pubsub.http.TopicPaths;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends a message to one subscriber that accepts it, or to several. */
@Command(
    name = "anycast",
    description =
        "Send a message to one subscriber of a topic and print the reply; exit 3 if no subscriber"
            + " accepts the message.")
final class AnycastCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "MESSAGE", description = "The message.")
  private String message = "";

  @Option(
      names = "--order",
      paramLabel = "ORDER",
      description =
          "Order in which subscribers are tried: near (nearby and idle ones first), random or"
              + " round-robin. Default: near.")
  private String order = "near";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Maximum time to search for an accepting subscriber. Default: 5s.")
  private Duration timeout = Duration.ofSeconds(5);

  @Option(
      names = "--idempotent",
      description =
          "Try another subscriber if the one that accepted the message fails or does not "
              + "reply. The message may then be handled twice.")
  private boolean idempotent;

  @Option(
      names = "--acceptors",
      paramLabel = "N",
      description =
          "Deliver the message to the first N subscribers that accept it, and print each reply;"
              + " exit 3 if fewer accept.")
  private Optional<Integer> acceptors = Optional.empty();

  @Override
  public Integer call() {
    ArgumentChecks.matches(
        "near|random|round-robin", "--order", "near, random or round-robin", order);
    acceptors.ifPresent(count -> ArgumentChecks.atLeast(1, "--acceptors", count));
    NodeResponse response =
        node.client()
            .post(TopicPaths.ANYCAST, topic)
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
    TopicJson.Manycast result = response.as(TopicJson.Manycast.class);
    if (node.json()) {
      System.out.println(response.text().strip());
    } else {
      result
          .replies()
          .forEach(reply -> System.out.println(reply.value().or(reply::base64).orElse("")));
      System.err.printf(
          "%d of %d accepted, %d refused, %d unknown%n",
          result.replies().size(), acceptors.get(), result.refused(), result.unknown());
    }
    return result.replies().size() == acceptors.get() ? Exit.DONE : Exit.NOT_FOUND;
  }
}
