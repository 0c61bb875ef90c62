package io.kringle.cli.topics;

import io.kringle.DurationText;
import io.kringle.Retention;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.ArgumentChecks;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages the retention, durable subscriptions and dead letters of a topic. */
@Command(
    name = "topic",
    description = "Manage the retention, durable subscriptions and dead letters of a topic.",
    subcommands = {TopicCommand.Retain.class, DeadLettersCommand.class})
final class TopicCommand {
  @Command(
      name = "retain",
      description = {
        "Set how many messages a topic retains for late and returning subscribers.",
        "When any limit is exceeded, the oldest messages are removed. An omitted limit is reset to"
            + " its default."
      })
  static final class Retain implements Runnable {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Option(
        names = "--items",
        paramLabel = "N",
        description = "Maximum number of messages, 1 to 1000000. Default: 10000.")
    private Optional<Long> items = Optional.empty();

    @Option(
        names = "--bytes",
        paramLabel = "N",
        description = "Maximum total size. Default: 64 MiB.")
    private Optional<Long> bytes = Optional.empty();

    @Option(names = "--age", paramLabel = "TIME", description = "Maximum age. Default: 24h.")
    private Optional<Duration> age = Optional.empty();

    @Override
    public void run() {
      items.ifPresent(number -> ArgumentChecks.atLeast(1, "--items", number));
      bytes.ifPresent(number -> ArgumentChecks.atLeast(1, "--bytes", number));
      NodeRequest request = node.client().put("/v1/topics/{topic}/retention", topic);
      node.print(
          request.param("items", items).param("bytes", bytes).param("age", age),
          Retention.class,
          limits ->
              "retention: %d messages, %d bytes, %s"
                  .formatted(limits.items(), limits.bytes(), DurationText.of(limits.age())));
    }
  }

  @Command(
      description =
          "Delete a durable subscription and disconnect its subscriber; exit 3 if it does not"
              + " exist.")
  void forget(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "TOPIC", description = "The topic.") String topic,
      @Parameters(paramLabel = "NAME", description = "The subscription.") String name) {
    node.client().delete("/v1/topics/{topic}/durable/{subscription name}", topic, name).send();
  }
}
