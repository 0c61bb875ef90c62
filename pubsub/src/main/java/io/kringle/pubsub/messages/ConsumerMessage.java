package io.kringle.pubsub.messages;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.pubsub.Attempts;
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
   * @param parking present while a group has parked keys. {@code low} then precedes their messages
   *     and {@code done} is empty, so a node that ignores this repeats messages, but skips none
   * @param seek the number of the latest {@link SeekConsumer} that has set the offset, or 0
   * @param keyPrefix the consumer's filter; empty if it has none
   */
  record CommittedOffset(
      long low,
      List<Long> done,
      List<FailedMessage> aside,
      boolean isQuiet,
      int epoch,
      @Added Optional<Parking> parking,
      @Added long seek,
      @Added String keyPrefix)
      implements ConsumerMessage {
    public static final String KEY = "offset";

    /** The maximum distance of a message that a group delivers from {@link #low}. */
    public static final int WINDOW = 1_024;

    /** The maximum number of failed messages without a key that others can pass. */
    public static final int MAX_ASIDE = 256;

    /** The maximum number of parked keys. More would fill the members' time with retries. */
    public static final int MAX_PARKED = 4_096;

    public CommittedOffset {
      Ranges.notNegative("an offset", low);
      done = List.copyOf(Ranges.atMost("done", WINDOW, done));
      aside = List.copyOf(Ranges.atMost("aside", MAX_ASIDE, aside));
      Ranges.notNegative("epoch", epoch);
    }

    public CommittedOffset(
        long low, List<Long> done, List<FailedMessage> aside, boolean isQuiet, int epoch) {
      this(low, done, aside, isQuiet, epoch, Optional.empty(), 0, "");
    }

    /** Returns a copy that follows a seek and a filter. */
    public CommittedOffset following(long latestSeek, String prefix) {
      return new CommittedOffset(low, done, aside, isQuiet, epoch, parking, latestSeek, prefix);
    }

    /** Returns this offset, which has passed the messages of these keys, in the stored form. */
    public CommittedOffset with(List<ParkedKey> keys) {
      if (keys.isEmpty()) {
        return this;
      }
      long before =
          keys.stream().mapToLong(key -> key.first().sequence() - 1).reduce(low, Math::min);
      return new CommittedOffset(
          before,
          List.of(),
          aside,
          isQuiet,
          epoch,
          Optional.of(new Parking(low, done, keys)),
          seek,
          keyPrefix);
    }

    /** Returns the offset of all but the {@link #parkedKeys}. */
    public CommittedOffset passed() {
      return parking
          .map(it ->
              new CommittedOffset(it.low(), it.done(), aside, isQuiet, epoch)
                  .following(seek, keyPrefix))
          .orElse(this);
    }

    public List<ParkedKey> parkedKeys() {
      return parking.map(Parking::keys).orElse(List.of());
    }

    /** Returns the number up to which no message will be delivered again. */
    public long settled() {
      return aside.stream().mapToLong(message -> message.sequence() - 1).reduce(low, Math::min);
    }

    /**
     * Counts the unacknowledged messages in a range. Those of a parked key are taken to be spread
     * evenly, except that a range with its first one counts at least that.
     *
     * @param later the number of the consumer's messages in the range after {@link #passedUpTo}
     */
    public long unacknowledged(long first, long last, long later) {
      if (first > last) {
        return 0;
      }
      CommittedOffset passed = passed();
      long parked =
          parkedKeys().stream()
              .mapToLong(key -> key.countFrom(first) - key.countFrom(last + 1))
              .sum();
      long acknowledged =
          passed.done.stream().filter(each -> each >= first && each <= last).count();
      long retried =
          aside.stream()
              .filter(
                  each -> each.sequence() >= first && each.sequence() <= Math.min(last, passed.low))
              .count();
      return Math.max(0, later - acknowledged) + retried + parked;
    }

    /** Returns the number up to which all messages are acknowledged, set aside or parked. */
    public long passedUpTo() {
      return parking.map(Parking::low).orElse(low);
    }

    /** Returns this offset in the topic's latest epoch, without the numbers that were reused. */
    public CommittedOffset in(LedgerEpochs epochs) {
      long kept = epochs.lastKeptOf(epoch);
      CommittedOffset passed = passed();
      return new CommittedOffset(
              Math.min(passed.low, kept),
              passed.done.stream().filter(sequence -> sequence <= kept).toList(),
              aside.stream().filter(message -> message.sequence() <= kept).toList(),
              isQuiet,
              epochs.current())
          .following(seek, keyPrefix)
          .with(
              parkedKeys().stream()
                  .filter(key -> key.first().sequence() <= kept)
                  .map(key ->
                      new ParkedKey(
                          key.key(), key.first(), Math.min(key.last(), kept), key.count()))
                  .toList());
    }
  }

  /** A group's offset as if the messages of its parked keys were acknowledged, and those keys. */
  record Parking(long low, List<Long> done, List<ParkedKey> keys) {
    public Parking {
      Ranges.notNegative("an offset", low);
      done = List.copyOf(Ranges.atMost("done", CommittedOffset.WINDOW, done));
      keys = List.copyOf(Ranges.atMost("keys", CommittedOffset.MAX_PARKED, keys));
    }
  }

  /**
   * An ordering key whose messages from {@code first} to {@code last} are unacknowledged, although
   * the offset has passed them. {@code first} may be a message of another key, without failures.
   *
   * @param key a hash of the key
   * @param count the number of its messages among them
   */
  record ParkedKey(long key, FailedMessage first, long last, long count) {
    public ParkedKey {
      Ranges.within("the first parked message", first.sequence(), 1, Ranges.MAX_NUMBER);
      Ranges.number("the last parked message", last);
      Ranges.number("count", count);
    }

    /** Returns a copy that takes a few dozen bytes. */
    public ParkedKey withoutReason() {
      FailedMessage bare =
          new FailedMessage(
              first.sequence(),
              first.failures(),
              Optional.empty(),
              first.losses(),
              first.isFinal());
      return new ParkedKey(key, bare, last, count);
    }

    private long countFrom(long sequence) {
      double share = (double) (last + 1 - sequence) / Math.max(1, last + 1 - first.sequence());
      return (long) (count * Math.clamp(share, 0, 1));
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
   * @param current the oldest message that the subscriber has and has not acknowledged
   */
  record Commit(
      String topic,
      String name,
      Peer node,
      long subscriber,
      long replaces,
      long offset,
      int epoch,
      @Added Optional<Attempts> current,
      @Added String keyPrefix)
      implements ConsumerMessage, LeaderRequest<CommitResult> {
    public Commit {
      Names.check(topic);
      Names.check(name);
      Ranges.atLeast("subscriber", 1, subscriber);
      FilterMessage.checkPrefix(keyPrefix);
      Ranges.number("offset", offset);
      Ranges.notNegative("epoch", epoch);
    }

    public IndexEntry consumer() {
      return new IndexEntry(IndexMessage.Kind.DURABLE, topic, name);
    }
  }

  /**
   * Sets the offset of a consumer. It has no effect unless the offset follows the seek {@code
   * previous}, so a late copy undoes nothing.
   *
   * @param seek a random number other than 0
   * @param after the last message that the consumer is not to receive
   * @param epoch the topic's epoch, to which that number refers
   */
  record SeekConsumer(IndexEntry consumer, long previous, long seek, long after, int epoch)
      implements ConsumerMessage, LeaderRequest<ConsumerSought> {
    public SeekConsumer {
      Ranges.number("after", after);
      Ranges.notNegative("epoch", epoch);
    }
  }

  /** The response to {@link SeekConsumer}: the new offset; empty if the consumer does not exist. */
  record ConsumerSought(Optional<Long> after) implements ConsumerMessage {}

  /** Asks how many of the messages after one, and up to another, match a consumer's filter. */
  record CountMatches(IndexEntry consumer, long after, long upTo)
      implements ConsumerMessage, LeaderRequest<MatchCount> {
    public CountMatches {
      Ranges.number("after", after);
      Ranges.number("upTo", upTo);
    }
  }

  /** The response to {@link CountMatches}, which is an estimate for a long range. */
  record MatchCount(long count) implements ConsumerMessage {}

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
   * @param stuck the message on which the consumer is stuck
   */
  record ConsumerState(
      Optional<CommittedOffset> offset, long holder, int members, @Added Optional<Attempts> stuck)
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
