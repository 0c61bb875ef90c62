package io.kringle.cli.topics;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.pubsub.http.TopicJson;
import io.kringle.pubsub.http.TopicPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists or republishes the messages that a consumer group failed to handle (dead letters). */
@Command(
    name = "dead-letters",
    description = {
      "List the messages that a consumer group failed to handle.",
      "Each line has the number of a dead letter (a message that the group gave up on) and its"
          + " text, with control characters escaped."
    })
final class DeadLettersCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "GROUP", description = "The consumer group.")
  private String group = "";

  @Option(
      names = "--republish",
      paramLabel = "N",
      description =
          "Publish the failed message (dead letter) with number N on the topic again; exit 3 if it"
              + " does not exist.")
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
    node.print(letter, letter.message() + "\t" + TerminalEscapes.text(text));
  }
}
