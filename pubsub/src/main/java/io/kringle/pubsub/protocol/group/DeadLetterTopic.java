package io.kringle.pubsub.protocol.group;

import io.kringle.PublishResult;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.ConsumerMessage.LastFailure;
import io.kringle.pubsub.messages.DeadLetterNote;
import io.kringle.pubsub.messages.HoldNames;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves the messages that a consumer group failed to handle to the group's dead-letter topic. They
 * are published with their last failure to {@link GroupName#deadLetters} before the group's offset
 * passes them. If the dispatcher dies in between, its successor publishes under the same key. A
 * dead letter thus appears at least once, and exactly once while the key is remembered. Dead
 * letters count as the backlog of their topic, so its retention does not remove them.
 */
record DeadLetterTopic(
    TopicsContext context, TopicOperations topics, GroupName name, Consumer<GroupName> onAdded) {

  private static final Async<PublishResult> NOT_KEPT =
      done ->
          done.accept(
              Result.failed(
                  Failure.Kind.OVERLOADED,
                  "the dead-letter topic has the maximum number of consumers"));

  /** Reads a message or manifest from the source topic; empty if it is no longer retained. */
  Async<Optional<Ledgers.Item>> read(long sequence) {
    return context
        .read(LedgerName.of(name.topic()), sequence - 1)
        .map(page -> find(sequence, page));
  }

  private static Optional<Ledgers.Item> find(long sequence, Ledgers.Page page) {
    return page.items().stream().filter(item -> item.sequence() == sequence).findFirst();
  }

  /** Publishes a dead letter. The result is false if the message is no longer retained. */
  Async<Boolean> add(NumberedMessage message, LedgerEpochs epochs, int attempts, LastFailure last) {
    String position = epochs.current() + " " + message.sequence();
    Bytes note = DeadLetterNote.encode(message, attempts, last);
    return context
        .chunks()
        .read(name.topic(), message.payload())
        .then(whole -> whole.isPresent() ? publish(position, whole.get(), note) : Async.of(false));
  }

  private Async<Boolean> publish(String position, Bytes payload, Bytes note) {
    Optional<String> once = Optional.of(position + " " + Id.hash(payload.array()));
    Async<PublishResult> publish =
        done -> topics.publish(name.deadLetters(), once, Envelope.annotate(payload, note), done);
    Async<Ledgers.HoldResult> keep =
        done ->
            context
                .ledgers()
                .hold(
                    LedgerName.of(name.deadLetters()),
                    HoldNames.ALL_DEAD_LETTERS,
                    context.ledgerTimeout(),
                    done);
    return keep.then(hold -> hold.outcome() == Ledgers.HoldResult.Outcome.FULL ? NOT_KEPT : publish)
        .map(published -> {
          context.counters().deadLetters++;
          onAdded.accept(name);
          return true;
        });
  }
}
