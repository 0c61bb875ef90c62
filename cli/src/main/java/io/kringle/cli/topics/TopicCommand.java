package io.kringle.cli.topics;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.DurationText;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.DurationConverter;
import io.kringle.cli.support.Exit;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code topic}: what is looked after for a topic. */
@Command(
    name = "topic",
    description =
        "Say how much of a topic is kept, forget a durable subscription, or see a group's dead"
            + " letters.",
    mixinStandardHelpOptions = true,
    subcommands = {TopicCommand.Retain.class, TopicCommand.Forget.class, DeadLettersCommand.class})
final class TopicCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "say what to do: retain, forget, or dead-letters");
  }

  /** {@code topic retain}: how much of a topic is kept. */
  @Command(
      name = "retain",
      description = {
        "Say how much of a topic is kept for subscribers that come back or begin in the past: what"
            + " is beyond any of the three goes, the oldest first.",
        "What is not named is as usual: 10 000 messages, 64 MiB, 24h."
      },
      mixinStandardHelpOptions = true)
  static final class Retain implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "T", description = "The topic.")
    private String topic = "";

    @Option(names = "--items", paramLabel = "N", description = "Messages; 1 to 1 000 000.")
    private Optional<Long> items = Optional.empty();

    @Option(names = "--bytes", paramLabel = "N", description = "Bytes of messages; at least 1.")
    private Optional<Long> bytes = Optional.empty();

    @Option(
        names = "--age",
        paramLabel = "TIME",
        description = "How old a message may be; " + DurationText.EXAMPLES + ".",
        converter = DurationConverter.class)
    private Optional<Duration> age = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("topic", topic);
      items.ifPresent(number -> ArgumentChecks.atLeast(1, "--items", number));
      bytes.ifPresent(number -> ArgumentChecks.atLeast(1, "--bytes", number));
      List<String> query = new ArrayList<>();
      items.ifPresent(number -> query.add("items=" + number));
      bytes.ifPresent(number -> query.add("bytes=" + number));
      age.ifPresent(time -> query.add("age=" + time.toMillis() + "ms"));
      NodeClient http = node.connect();
      HttpRequest request =
          http.request(NodeClient.topic(topic) + "/retention?" + String.join("&", query))
              .PUT(HttpRequest.BodyPublishers.noBody())
              .build();
      JsonNode kept = NodeClient.json(NodeClient.expect(http.send(request), 200));
      System.out.println(
          node.json()
              ? kept.toString()
              : "kept: %d messages, %d bytes, %s"
                  .formatted(
                      kept.path("items").asLong(),
                      kept.path("bytes").asLong(),
                      DurationText.of(Duration.ofMillis(kept.path("ageMillis").asLong()))));
      return Exit.DONE;
    }
  }

  /** {@code topic forget}: ends a durable subscription for good. */
  @Command(
      name = "forget",
      description = {
        "Forget a durable subscription and its place; its holder is told that it has ended.",
        "Exit 3 if there is none of that name."
      },
      mixinStandardHelpOptions = true)
  static final class Forget implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(index = "0", paramLabel = "T", description = "The topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The subscription's name.")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("topic", topic);
      ArgumentChecks.name("subscription's name", name);
      NodeClient http = node.connect();
      String path = NodeClient.topic(topic) + "/durable/" + NodeClient.segment(name);
      NodeClient.expect(http.send(http.request(path).DELETE().build()), 204);
      return Exit.DONE;
    }
  }
}
