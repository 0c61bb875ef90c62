package io.kringle.pubsub.internal.group;

import io.kringle.PublishResult;
import io.kringle.Retention;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.internal.Manifest;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The messages that no member of a group could handle: each goes, as it was published, to a topic
 * beside ({@link GroupName#deadLetters}), before the group's place passes it over. A dispatcher
 * that dies in between leaves that to the next one, which publishes it under the same key: so it is
 * there once, as long as the key is known, and at least once in any case.
 */
final class DeadLetterTopic {
  /** There is time to look at them. */
  private static final Retention RETENTION = new Retention(10_000, 64L << 20, Duration.ofDays(30));

  private final TopicsContext context;
  private final TopicOperations topics;
  private final GroupName name;

  DeadLetterTopic(TopicsContext context, TopicOperations topics, GroupName name) {
    this.context = context;
    this.topics = topics;
    this.name = name;
  }

  /**
   * Reads what the topic has under a number: a message, or where its pieces are.
   *
   * @param done nothing, if it is not kept any more
   */
  void read(long sequence, Consumer<Result<Optional<Bytes>>> done) {
    context
        .ledgers()
        .read(
            Id.ofKey(name.topic()),
            sequence - 1,
            context.config().timeouts().publish(),
            page -> done.accept(page.map(some -> find(sequence, some))));
  }

  private static Optional<Bytes> find(long sequence, Ledgers.Page page) {
    return page.items().stream()
        .filter(item -> item.sequence() == sequence)
        .map(Ledgers.Item::payload)
        .findFirst();
  }

  /**
   * Publishes a message as a dead letter.
   *
   * @param done whether it is one; nothing, if it is not kept any more
   */
  void add(NumberedMessage message, Consumer<Result<Optional<PublishResult>>> done) {
    if (Manifest.isManifest(message.payload())) {
      context
          .chunks()
          .read(
              name.topic(),
              Manifest.decode(message.payload()),
              whole -> addReassembled(message.sequence(), whole, done));
    } else {
      publish(message, done);
    }
  }

  private void addReassembled(
      long sequence,
      Result<Optional<Bytes>> whole,
      Consumer<Result<Optional<PublishResult>>> done) {
    Optional<Bytes> found = whole.fold(some -> some, failure -> Optional.empty());
    if (found.isPresent()) {
      publish(new NumberedMessage(sequence, found.get()), done);
    } else {
      done.accept(whole.map(gone -> Optional.empty()));
    }
  }

  private void publish(NumberedMessage message, Consumer<Result<Optional<PublishResult>>> done) {
    Optional<String> once =
        Optional.of(message.sequence() + " " + Id.hash(message.payload().array()));
    topics.publish(
        name.deadLetters(), once, message.payload(), published -> published(published, done));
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
