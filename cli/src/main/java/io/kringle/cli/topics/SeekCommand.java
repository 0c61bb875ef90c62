package io.kringle.cli.topics;

import io.kringle.Seek;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Terminal;
import io.kringle.pubsub.http.TopicPaths;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rewinds a consumer of a topic, or lets it skip messages. */
@Command(
    name = "seek",
    description = {
      "Rewind a durable subscription or a consumer group, or let it skip messages.",
      "The consumer may be running. Without --yes, the command only shows how many messages it"
          + " would affect, and exits 2. It exits 3 if the consumer does not exist."
    })
final class SeekCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "The subscription or group.")
  private String name = "";

  @Option(names = "--group", description = "NAME is a consumer group.")
  private boolean isGroup;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "POSITION",
      description = "The next message of the consumer: " + Positions.FORMS + ".")
  private String to = "";

  @Option(names = "--yes", description = "Move the consumer.")
  private boolean isConfirmed;

  @Override
  public Integer call() {
    Positions.check("--to", to);
    node.print(
        node.client()
            .post(TopicPaths.SEEK, topic)
            .param(isGroup ? "group" : "durable", name)
            .param("to", to)
            .flag("dry-run", !isConfirmed),
        Seek.Result.class,
        this::describe);
    if (!isConfirmed) {
      Terminal.note("kringle: nothing has changed; add --yes to move the consumer");
    }
    return isConfirmed ? Exit.DONE : Exit.USAGE;
  }

  private String describe(Seek.Result result) {
    String form =
        isConfirmed
            ? "continues at message %d: it repeats %s, and skips %d"
            : "would continue at message %d: it would repeat %s, and skip %d";
    return form.formatted(result.next(), Plural.of(result.repeated(), "message"), result.skipped());
  }
}
