package io.kringle.pubsub.protocol.group;

import io.kringle.PublishResult;
import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves the messages that a consumer group failed to handle to the group's dead-letter topic. They
 * are published unchanged to {@link GroupName#deadLetters} before the group's offset passes them.
 * If the dispatcher dies in between, its successor publishes under the same key. A dead letter thus
 * appears at least once, and exactly once while the key is remembered.
 */
final class DeadLetterTopic {
  private static final Retention RETENTION = new Retention(10_000, 64L << 20, Duration.ofDays(30));

  private final TopicsContext context;
  private final TopicOperations topics;
  private final GroupName name;

  DeadLetterTopic(TopicsContext context, TopicOperations topics, GroupName name) {
    this.context = context;
    this.topics = topics;
    this.name = name;
  }

  /** Reads a message or manifest from the source topic; empty if it is no longer retained. */
  void read(long sequence, Consumer<Result<Optional<Bytes>>> done) {
    context.read(
        Id.ofKey(name.topic()),
        sequence - 1,
        page -> done.accept(page.map(some -> find(sequence, some))));
  }

  private static Optional<Bytes> find(long sequence, Ledgers.Page page) {
    return page.items().stream()
        .filter(item -> item.sequence() == sequence)
        .map(Ledgers.Item::payload)
        .findFirst();
  }

  /** Publishes a dead letter. The result is empty if the message is no longer retained. */
  void add(
      NumberedMessage message,
      LedgerEpochs epochs,
      Consumer<Result<Optional<PublishResult>>> done) {
    String position = epochs.current() + " " + message.sequence();
    if (ChunkManifest.isManifest(message.payload())) {
      context
          .chunks()
          .read(
              name.topic(),
              ChunkManifest.decode(message.payload()),
              whole -> addReassembled(position, whole, done));
    } else {
      publish(position, message.payload(), done);
    }
  }

  private void addReassembled(
      String position,
      Result<Optional<Bytes>> whole,
      Consumer<Result<Optional<PublishResult>>> done) {
    Optional<Bytes> found = whole.fold(some -> some, failure -> Optional.empty());
    if (found.isPresent()) {
      publish(position, found.get(), done);
    } else {
      done.accept(whole.map(gone -> Optional.empty()));
    }
  }

  private void publish(
      String position, Bytes payload, Consumer<Result<Optional<PublishResult>>> done) {
    Optional<String> once = Optional.of(position + " " + Id.hash(payload.array()));
    topics.publish(name.deadLetters(), once, payload, published -> published(published, done));
  }

  private void published(
      Result<PublishResult> published, Consumer<Result<Optional<PublishResult>>> done) {
    boolean isFirst = published.fold(some -> some.sequence() == 1, failure -> false);
    if (isFirst) {
      topics.setRetention(name.deadLetters(), RETENTION, kept -> {});
    }
    done.accept(published.map(Optional::of));
  }
}
