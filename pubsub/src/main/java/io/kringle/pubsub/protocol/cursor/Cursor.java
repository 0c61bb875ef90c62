package io.kringle.pubsub.protocol.cursor;

import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.RelaySubscriber;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import java.util.OptionalInt;

/**
 * Tracks one subscriber's position in a topic, and delivers the messages that a subclass finds.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>{@code next} only grows within an epoch of the topic. Only message {@code next} is
 *       delivered, which advances {@code next}, so messages arrive in order and once.
 *   <li>If {@code next} skips messages that may match, {@code [missedFrom, next)} is reported
 *       before it moves on.
 *   <li>Unacknowledged messages stay within {@link SubscribeOptions}.
 * </ol>
 */
abstract class Cursor {
  private static final long NONE = -1;

  final TopicsContext context;
  final String topic;
  final SubscribeOptions options;
  final Owner owner;
  final DeliveryWindow outstanding = new DeliveryWindow();
  final Reassembler reassembler;
  long next;

  /** The epoch of the topic to which all numbers here refer. */
  int epoch;

  boolean isOpen;
  boolean isClosed;

  /** The first missed sequence number that has not been reported, or {@link #NONE}. */
  private long missedFrom = NONE;

  /** The first of the reported gaps after the last delivery, or {@link #NONE}. */
  private long reportedFrom = NONE;

  /** The position that the subscriber knows. */
  private long told;

  private boolean isAdvancing;

  /** The subscription that a cursor serves. */
  interface Owner {
    Subscriber subscriber();

    /** Called after each acknowledgement. */
    void acknowledged();

    /** Ends the subscription. */
    void cutOff(Failure reason);
  }

  /** Creates the cursors of a topic. */
  interface Factory {
    Cursor create(Owner owner, SubscribeOptions options);
  }

  /** Creates a closed cursor. */
  Cursor(TopicsContext context, String topic, Owner owner, SubscribeOptions options) {
    this.context = context;
    this.topic = topic;
    this.owner = owner;
    this.options = options;
    this.reassembler =
        new Reassembler(context, topic, owner.subscriber() instanceof RelaySubscriber);
  }

  /**
   * Determines the start position, retrying indefinitely. It may be repeated until the cursor
   * opens.
   *
   * @param readIn the epoch in which the position {@code from} was read, if that is known
   * @param last all messages after this sequence number will reach this node
   * @param positioned called when the position is known, unless the cursor is closed first
   */
  abstract void seek(Start from, OptionalInt readIn, long last, Runnable positioned);

  /** Delivers the available messages while the window has capacity. */
  abstract void deliverAvailable();

  /** Runs after the deliveries of a call of {@link #advance}. */
  abstract void advanced();

  /** Returns the highest number that this node knows to be published. */
  long published() {
    return position();
  }

  /** Returns the last message that was delivered, missed or filtered out. */
  long position() {
    return next - 1;
  }

  final void startAt(long first, LedgerEpochs epochs) {
    missedFrom = NONE;
    next = first;
    enter(epochs);
  }

  private void enter(LedgerEpochs epochs) {
    told = next - 1;
    epoch = epochs.current();
    owner.subscriber().entered(epochs);
  }

  final void open() {
    isOpen = !isClosed;
    advance();
  }

  final void advance() {
    if (!isAdvancing) {
      isAdvancing = true;
      deliverAvailable();
      isAdvancing = false;
      advanced();
    }
  }

  /**
   * Returns the sequence number up to which all messages are acknowledged or known to be missed. A
   * notice has no acknowledgement, so only that of the next message proves that it has arrived.
   */
  final long doneUpTo() {
    long undelivered = missedFrom == NONE ? position() + 1 : missedFrom;
    return outstanding.first(reportedFrom == NONE ? undelivered : reportedFrom) - 1;
  }

  /** Tells an idle subscriber how far its filter has come. */
  final void tellPosition() {
    if (isOpen && outstanding.isEmpty() && missedFrom == NONE && position() > told) {
      told = position();
      owner.subscriber().passed(told);
    }
  }

  void close() {
    isOpen = false;
    isClosed = true;
    reassembler.drop();
    outstanding.dropAfter(0);
  }

  /**
   * Goes back to the first number that a later epoch uses again; false if there is no such epoch.
   */
  final boolean follow(LedgerEpochs epochs) {
    if (!isOpen || epochs.current() <= epoch) {
      return false;
    }
    long kept = epochs.lastKeptOf(epoch);
    next = Math.min(next - 1, kept) + 1;
    missedFrom = missedFrom < next ? missedFrom : NONE;
    reportedFrom = reportedFrom < next ? reportedFrom : NONE;
    outstanding.dropAfter(kept);
    reassembler.drop();
    enter(epochs);
    return true;
  }

  /** Returns whether the window has room for some bytes, and if so, reports a gap that is due. */
  final boolean makeRoom(int bytes) {
    boolean hasCapacity = outstanding.hasCapacity(options, bytes);
    if (hasCapacity) {
      notifyMissed();
    }
    return hasCapacity && isOpen;
  }

  /** Delivers the next message. For a manifest, it starts to reassemble it and returns false. */
  final boolean tryDeliver(NumberedMessage message) {
    if (!reassembler.isManifest(message)) {
      deliver(message);
      return true;
    }
    int asked = epoch;
    reassembler.begin(
        message,
        () -> reassembled(asked),
        () -> chunkIsGone(asked, message.sequence()),
        this::advance);
    return false;
  }

  private void reassembled(int asked) {
    if (asked != epoch) {
      reassembler.drop();
    }
    advance();
  }

  final void chunkIsGone(int asked, long sequence) {
    if (isOpen && asked == epoch && next == sequence) {
      miss(sequence + 1);
    }
    advance();
  }

  /** An exception from the subscriber affects neither the node nor other subscribers. */
  private void deliver(NumberedMessage message) {
    next = message.sequence() + 1;
    told = message.sequence();
    context.counters().delivered++;
    reassembler.drop();
    long first = reportedFrom == NONE ? message.sequence() : reportedFrom;
    reportedFrom = NONE;
    var delivery = new DeliveryWindow.Delivery(first, message.payload().size());
    outstanding.add(delivery);
    try {
      Event event = new Event(topic, message.sequence(), message.payload(), message.time(), 1);
      owner.subscriber().received(event, () -> acknowledge(delivery));
    } catch (RuntimeException thrown) {
      context.subscriberFailed(topic, "message " + message.sequence(), thrown);
      acknowledge(delivery);
    }
  }

  private void acknowledge(DeliveryWindow.Delivery delivery) {
    if (outstanding.acknowledge(delivery)) {
      owner.acknowledged();
      advance();
    }
  }

  final boolean hasUnreportedGap() {
    return missedFrom != NONE;
  }

  final void miss(long upTo) {
    context.counters().skipped += upTo - next;
    missedFrom = missedFrom == NONE ? next : missedFrom;
    next = upTo;
  }

  private void notifyMissed() {
    if (missedFrom != NONE) {
      MissedMessages missed = new MissedMessages(topic, missedFrom, next - missedFrom);
      reportedFrom = reportedFrom == NONE ? missedFrom : reportedFrom;
      missedFrom = NONE;
      told = next - 1;
      try {
        owner.subscriber().missed(missed);
      } catch (RuntimeException thrown) {
        context.subscriberFailed(topic, "the notice of " + missed, thrown);
      }
    }
  }

  void checkInvariants() {
    outstanding.checkInvariants(options);
    Invariant.holds(missedFrom <= next, "a gap lies ahead of its cursor", topic, next);
    Invariant.holds(!isClosed || !isOpen, "a closed cursor is still in use");
  }
}
