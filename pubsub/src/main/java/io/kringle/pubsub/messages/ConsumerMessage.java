package io.kringle.pubsub.messages;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * The stored items and the requests of the service that keeps the offsets of consumer groups and
 * durable subscriptions. Each such <em>consumer</em> has a collection of its own.
 */
public sealed interface ConsumerMessage extends Message {
  CollectionKind KIND = new CollectionKind(21);

  /** The number of no subscriber. */
  long NOBODY = 0;

  /** Returns the collection of a consumer. */
  static Id collection(IndexEntry consumer) {
    return KIND.collection(
        consumer.kind() == IndexMessage.Kind.GROUP
            ? new GroupName(consumer.topic(), consumer.name()).id()
            : LedgerName.of(consumer.topic(), consumer.name()).id());
  }

  /**
   * The stored record of which messages a consumer has acknowledged.
   *
   * @param low all messages up to this sequence number are acknowledged or set aside
   * @param done the acknowledged messages above {@code low}; at most {@link #WINDOW}
   * @param aside the failed, unacknowledged messages, which may be below {@code low}; at most
   *     {@link #MAX_ASIDE}
   * @param isQuiet whether no message of a group is in flight, and none will be before the next
   *     commit
   * @param epoch the topic's epoch, to which all numbers refer
   */
  record CommittedOffset(
      long low, List<Long> done, List<FailedMessage> aside, boolean isQuiet, int epoch)
      implements ConsumerMessage {
    public static final String KEY = "offset";

    /** The maximum distance of a message that a group delivers from {@link #low}. */
    public static final int WINDOW = 1_024;

    /** The maximum number of failed messages that are set aside so that others can proceed. */
    public static final int MAX_ASIDE = 256;

    public CommittedOffset {
      Ranges.notNegative("an offset", low);
      done = List.copyOf(Ranges.atMost("done", WINDOW, done));
      aside = List.copyOf(Ranges.atMost("aside", MAX_ASIDE, aside));
      Ranges.notNegative("epoch", epoch);
    }

    /** Returns the number up to which no message will be delivered again. */
    public long settled() {
      return aside.stream().mapToLong(message -> message.sequence() - 1).reduce(low, Math::min);
    }

    /** Returns this offset in the topic's latest epoch, without the numbers that were reused. */
    public CommittedOffset in(LedgerEpochs epochs) {
      long kept = epochs.lastKeptOf(epoch);
      return new CommittedOffset(
          Math.min(low, kept),
          done.stream().filter(sequence -> sequence <= kept).toList(),
          aside.stream().filter(message -> message.sequence() <= kept).toList(),
          isQuiet,
          epochs.current());
    }
  }

  /**
   * A message that a group has failed to handle, and the number of its failures; {@code last} is
   * present if the message is due to become a dead letter, and {@code isFinal} says that its
   * handler has asked for no retry.
   */
  record FailedMessage(
      long sequence,
      int failures,
      Optional<LastFailure> last,
      @Added int losses,
      @Added boolean isFinal) {}

  /** When, where and why the last attempt has failed; the time is in milliseconds since 1970. */
  record LastFailure(long time, String worker, String reason) {
    /** With the other limit, lets {@link CommittedOffset#MAX_ASIDE} of them fit one item. */
    public static final int MAX_REASON_LENGTH = 500;

    private static final int MAX_WORKER_LENGTH = 200;

    public LastFailure {
      worker = Ranges.cut(worker, MAX_WORKER_LENGTH);
      reason = Ranges.cut(reason, MAX_REASON_LENGTH);
    }
  }

  /** The stored record of the subscriber that holds a durable subscription. */
  record Holder(Peer node, long subscriber) implements ConsumerMessage {
    public static final String KEY = "holder";
  }

  /**
   * The stored record of a recently deleted consumer. Only a subscriber or member that has seen it
   * can create the consumer again; for a durable subscription, it acts as the holder.
   *
   * @param number random, like that of a subscriber
   * @param time the collection's clock at the deletion, in milliseconds
   */
  record SubscriptionTombstone(long number, long time) implements ConsumerMessage {
    public static final String KEY = "tombstone";
  }

  /**
   * The stored record of a consumer's hold on the messages of its topic.
   *
   * @param generation rises when the consumer is deleted or created, so that a late request of its
   *     predecessor has no effect on the topic
   */
  record HoldState(IndexEntry consumer, long generation, boolean isReleased)
      implements ConsumerMessage {
    public static final String KEY = "hold";
  }

  /**
   * Commits the offset of a durable subscription, and makes the sender its holder. It has no effect
   * unless the holder is {@code subscriber} or {@code replaces}, so a late copy takes the
   * subscription from no later subscriber.
   *
   * @param subscriber a random positive number, which the subscriber has chosen
   * @param replaces the holder that a new subscriber has seen, or {@link #NOBODY}; after the
   *     takeover, the subscriber itself
   * @param epoch the topic's epoch, to which the offset refers
   */
  record Commit(
      String topic, String name, Peer node, long subscriber, long replaces, long offset, int epoch)
      implements ConsumerMessage, LeaderRequest<CommitResult> {
    public Commit {
      Names.check(topic);
      Names.check(name);
      Ranges.atLeast("subscriber", 1, subscriber);
      Ranges.number("offset", offset);
      Ranges.notNegative("epoch", epoch);
    }

    public IndexEntry consumer() {
      return new IndexEntry(IndexMessage.Kind.DURABLE, topic, name);
    }
  }

  /** Names the holder after a {@link Commit}, which has succeeded if that is its subscriber. */
  record CommitResult(long holder) implements ConsumerMessage {}

  /** Requests the state of a consumer. */
  record ReadConsumer(IndexEntry consumer)
      implements ConsumerMessage, LeaderRequest<ConsumerState> {}

  /**
   * The response to {@link ReadConsumer}.
   *
   * @param offset empty if the consumer does not exist
   * @param holder the subscriber of a durable subscription, the number of its tombstone, or {@link
   *     #NOBODY}
   * @param members the number of members of a group
   */
  record ConsumerState(Optional<CommittedOffset> offset, long holder, int members)
      implements ConsumerMessage {
    public ConsumerState {
      Ranges.count("members", members);
    }
  }

  /**
   * Deletes a durable subscription, or a group without members.
   *
   * @param hasBacklog whether the topic is known to hold messages for it. After a restore, it may
   *     do so for a consumer that has no offset
   */
  record DeleteConsumer(IndexEntry consumer, boolean hasBacklog)
      implements ConsumerMessage, LeaderRequest<ConsumerDeleted> {}

  /** The response to {@link DeleteConsumer}; a group with members {@code isKept}. */
  record ConsumerDeleted(boolean existed, boolean isKept) implements ConsumerMessage {}
}
