package io.kringle.cli.topics;

import io.kringle.Retention;
import io.kringle.TopicMessage;
import io.kringle.TopicPage;
import io.kringle.TopicStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.pubsub.http.TopicJson;
import io.kringle.pubsub.http.TopicPaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, describes, configures and deletes topics. */
@Command(
    name = "topic",
    description = "Manage topics, their retention, consumers and dead letters.",
    subcommands = {TopicCommand.Retain.class, TopicCommand.DeadLetters.class, SeekCommand.class})
public final class TopicCommand {
  @Command(
      name = "retain",
      description = {
        "Set how many messages a topic retains for late and returning subscribers.",
        "When any limit is exceeded, the oldest messages are removed, except for the backlog: those"
            + " that a consumer group or durable subscription has not acknowledged.",
        "--items, --bytes and --age replace all three limits: with --age 7d alone, any number and"
            + " size of messages stays for a week. Without any option, the topic returns to the"
            + " defaults: 64 MiB and 24h, and a backlog of 1 GiB."
      })
  static final class Retain implements Runnable {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Option(
        names = "--items",
        paramLabel = "N",
        description = "Maximum number of messages, 1 to 999999; 1000000 sets no limit.")
    private Optional<Long> items = Optional.empty();

    @Option(
        names = "--bytes",
        paramLabel = "N",
        description = "Maximum total size of the retained messages.")
    private Optional<Long> bytes = Optional.empty();

    @Option(names = "--age", paramLabel = "TIME", description = "Maximum age, such as 7d.")
    private Optional<Duration> age = Optional.empty();

    @Option(
        names = "--backlog-bytes",
        paramLabel = "N",
        description = "Quota of the backlog. Default: unchanged.")
    private Optional<Long> backlogBytes = Optional.empty();

    @Option(
        names = "--drop-oldest",
        description = "At the quota, drop the oldest messages instead of failing publishes.")
    private boolean dropsOldest;

    @Override
    public void run() {
      items.ifPresent(number -> ArgumentChecks.atLeast(1, "--items", number));
      bytes.ifPresent(number -> ArgumentChecks.atLeast(1, "--bytes", number));
      backlogBytes.ifPresent(number -> ArgumentChecks.atLeast(1, "--backlog-bytes", number));
      NodeRequest request =
          node.client()
              .put(TopicPaths.RETENTION, topic)
              .param("backlog-bytes", backlogBytes)
              .param("when-full", Optional.of("drop-oldest").filter(any -> dropsOldest));
      node.print(
          request.param("items", items).param("bytes", bytes).param("age", age),
          Retention.class,
          TopicFormatter::retention);
    }
  }

  @Command(
      description =
          "Delete a durable subscription or a consumer group, and free its backlog; exit 3 if it"
              + " does not exist.")
  void forget(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "TOPIC", description = "The topic.") String topic,
      @Parameters(paramLabel = "NAME", description = "The subscription or group.") String name,
      @Option(
              names = "--group",
              description = "NAME is a consumer group, which must have no members.")
          boolean isGroup) {
    node.client().delete(isGroup ? TopicPaths.GROUP : TopicPaths.DURABLE, topic, name).send();
  }

  @Command(description = "List the topics, with their sizes and the lag of their consumers.")
  void list(
      @Mixin ClientOptions node,
      @Option(
              names = "--prefix",
              paramLabel = "TEXT",
              description = "List only the topics whose names begin with this text.")
          Optional<String> prefix) {
    NodeClient client = node.client();
    List<TopicStatus> topics = new ArrayList<>();
    new Pager<>(
            () -> client.get(TopicPaths.TOPICS).param("prefix", prefix),
            TopicPage.class,
            TopicPage::next)
        .forEach(page -> topics.addAll(page.topics()));
    node.print(new TopicPage(topics, Optional.empty()), TopicFormatter.list(topics));
  }

  @Command(
      description =
          "Show a topic's messages, retention and consumers; exit 3 if it does not exist.")
  void describe(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "TOPIC", description = "The topic.") String topic) {
    node.print(
        node.client().get(TopicPaths.STATUS, topic), TopicStatus.class, TopicFormatter::describe);
  }

  @Command(
      description = {
        "Delete a topic's messages and consumer offsets; exit 3 if the topic does not exist.",
        "Durable subscribers are disconnected. Other subscribers stay subscribed, as do"
            + " consumer groups that have members. If the topic is used again, its sequence"
            + " numbers continue where they stopped."
      })
  void delete(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "TOPIC", description = "The topic.") String topic) {
    node.client().delete(TopicPaths.TOPIC, topic).noTimeout().send();
  }

  @Command(
      name = "dead-letters",
      description = {
        "List the messages that a consumer group failed to handle.",
        "A line has the number of a dead letter (a message that the group gave up on) and its text,"
            + " with control characters escaped. Indented lines say when, where and why it failed."
      })
  static final class DeadLetters implements Runnable {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Option(
        names = "--republish",
        paramLabel = "N",
        description =
            "Publish the failed message (dead letter) with number N on the topic again; exit 3 if"
                + " it does not exist.")
    private Optional<Long> republish = Optional.empty();

    @Override
    public void run() {
      NodeClient client = node.client();
      if (republish.isPresent()) {
        ArgumentChecks.atLeast(1, "--republish", republish.get());
        node.print(
            client.post(TopicPaths.DEAD_LETTERS, topic, group).param("message", republish),
            TopicJson.Republished.class,
            result -> "published: message " + result.sequence());
        return;
      }
      new Pager<>(
              () -> client.get(TopicPaths.DEAD_LETTERS, topic, group),
              TopicJson.DeadLetterPage.class,
              page -> Pager.afterLast(page.messages(), 1, TopicJson.DeadLetter::message))
          .forEach(page -> page.messages().forEach(this::print));
    }

    private void print(TopicJson.DeadLetter letter) {
      String text = letter.content().value().or(letter.content()::base64).orElse("");
      node.print(
          letter,
          letter.message()
              + "\t"
              + TerminalEscapes.text(text)
              + (letter.failure().map(DeadLetters::fields).orElse("")
                      + HeaderOptions.fields(letter.headers()))
                  .replace("\n", "\n\t"));
    }

    private static String fields(TopicMessage.DeadLetter failure) {
      return TerminalEscapes.field(
              "published", failure.published() + ", as message " + failure.sequence())
          + TerminalEscapes.field("failed", failure.failed() + ", in attempt " + failure.attempts())
          + TerminalEscapes.field("worker", failure.worker())
          + TerminalEscapes.field("reason", failure.reason());
    }
  }
}
