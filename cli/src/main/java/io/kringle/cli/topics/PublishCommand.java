package io.kringle.cli.topics;

import io.kringle.PublishResult;
import io.kringle.cli.client.ClientOptions;
import io.kringle.pubsub.http.TopicPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes a message on a topic. */
@Command(name = "publish", description = "Publish a message to every subscriber of a topic.")
final class PublishCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "MESSAGE", description = "The message.")
  private String message = "";

  @Option(
      names = "--idempotency-key",
      paramLabel = "KEY",
      description =
          "An ASCII idempotency key. A later message with the same key is dropped, as long as the"
              + " first is still retained and is among the topic's last 1024 messages.")
  private Optional<String> key = Optional.empty();

  @Override
  public void run() {
    node.print(
        node.client().post(TopicPaths.TOPIC, topic).idempotencyKey(key).body(message),
        PublishResult.class,
        result -> "sequence " + result.sequence() + ", subscribers " + result.subscribers());
  }
}
