package io.kringle.pubsub.protocol.cursor;

import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.SubscribeOptions.WhenSlow;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.PageFetcher;
import io.kringle.pubsub.protocol.support.RelaySubscriber;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Tracks one subscriber's position in a topic, and delivers the messages from there.
 *
 * <p>Messages come from the node's memory if they are there, and otherwise from ledger pages. One
 * code path thus serves subscribers that start in the past, lag or keep up, and there is no switch
 * between catching up and live delivery.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>{@code next} only grows within an epoch of the topic. Only message {@code next} is
 *       delivered, which advances {@code next}, so messages arrive in order and once.
 *   <li>If {@code next} skips messages, {@code [missedFrom, next)} is reported before the next
 *       delivery.
 *   <li>Unacknowledged messages stay within {@link SubscribeOptions}. At most one more page is
 *       held, within the bound of {@link PageFetcher}.
 *   <li>A cursor that has caught up and has no unacknowledged messages holds nothing.
 * </ol>
 */
final class TopicCursor {

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private static final long NONE = -1;

  private final TopicSource source;
  private final TopicLog log;
  private final Subscriber subscriber;
  private final SubscribeOptions options;
  private final Runnable settled;
  private final Consumer<Failure> cutOff;
  private final DeliveryWindow outstanding = new DeliveryWindow();
  private final OpenPage page;
  private final Reassembler reassembler;
  private long next;

  /** The epoch of the topic to which all numbers here refer. */
  private int epoch;

  /** The first missed sequence number that has not been reported, or {@link #NONE}. */
  private long missedFrom = NONE;

  /** The first of the reported gaps after the last delivery, or {@link #NONE}. */
  private long reportedFrom = NONE;

  private boolean isOpen;
  private boolean isClosed;
  private boolean isReading;
  private boolean isAdvancing;
  private boolean hasCaughtUp;

  /**
   * Creates a closed cursor.
   *
   * @param settled called after each acknowledgement
   * @param cutOff called once if the subscriber is disconnected for being slow
   */
  TopicCursor(
      TopicSource source,
      Subscriber subscriber,
      SubscribeOptions options,
      Runnable settled,
      Consumer<Failure> cutOff) {
    this.source = source;
    this.log = source.log();
    this.subscriber = subscriber;
    this.options = options;
    this.settled = settled;
    this.cutOff = cutOff;
    this.page = new OpenPage(source.context().pages());
    this.reassembler = new Reassembler(source, subscriber instanceof RelaySubscriber);
  }

  /**
   * Determines the start position, retrying indefinitely. It may be repeated until the cursor
   * opens.
   *
   * @param readIn the epoch in which the position {@code from} was read, if that is known
   * @param last all messages after this sequence number will reach this node
   * @param positioned called when the position is known, unless the cursor is closed first
   */
  void seek(Start from, OptionalInt readIn, long last, Runnable positioned) {
    missedFrom = NONE;
    page.close();
    switch (from) {
      case Start.Now _ -> {
        next = last + 1;
        enter(log.epochs());
        positioned.run();
      }
      case Start.After after -> seekAfter(Optional.of(after.sequence()), readIn, positioned);
      case Start.Resume after -> seekAfter(Optional.of(after.sequence()), readIn, positioned);
      default -> seekAfter(Optional.empty(), readIn, positioned);
    }
  }

  private void seekAfter(Optional<Long> given, OptionalInt readIn, Runnable positioned) {
    if (isClosed) {
      return;
    }
    source.read(
        given.orElse(0L),
        result -> {
          if (!(result instanceof Result.Ok<Ledgers.Page> ok)) {
            source.context().after(RETRY_DELAY, () -> seekAfter(given, readIn, positioned));
          } else if (!isClosed) {
            seekInPage(ok.value(), given, readIn);
            positioned.run();
          }
        });
  }

  private void seekInPage(Ledgers.Page first, Optional<Long> given, OptionalInt readIn) {
    next = given.map(after -> validPart(after, readIn, first) + 1).orElse(first.first());
    enter(first.epochs());
    if (given.isEmpty() || given.get() == next - 1) {
      take(first);
      page.keep();
    }
  }

  /** Returns the position from which a reader misses no message that has a reused number. */
  private static long validPart(long position, OptionalInt readIn, Ledgers.Page topic) {
    long kept = readIn.isPresent() ? topic.epochs().lastKeptOf(readIn.getAsInt()) : position;
    long valid = Math.min(position, kept);
    // A position beyond the end can stem only from an earlier epoch.
    return valid <= topic.last() ? valid : topic.epochs().currentStartsAfter(topic.last());
  }

  private void enter(LedgerEpochs epochs) {
    epoch = epochs.current();
    subscriber.entered(epochs);
  }

  int epoch() {
    return epoch;
  }

  void open() {
    isOpen = !isClosed;
    advance();
  }

  long next() {
    return next;
  }

  /**
   * Returns the sequence number up to which all messages are acknowledged or known to be missed. A
   * notice has no acknowledgement, so only that of the next message proves that it has arrived.
   */
  long doneUpTo() {
    long undelivered = missedFrom == NONE ? next : missedFrom;
    return outstanding.first(reportedFrom == NONE ? undelivered : reportedFrom) - 1;
  }

  void close() {
    isOpen = false;
    isClosed = true;
    page.close();
    reassembler.drop();
    outstanding.dropAfter(0);
  }

  /** Goes back to the first number that a later epoch uses again, if there is such an epoch. */
  private void follow(LedgerEpochs epochs) {
    if (isOpen && epochs.current() > epoch) {
      long kept = epochs.lastKeptOf(epoch);
      next = Math.min(next - 1, kept) + 1;
      missedFrom = missedFrom < next ? missedFrom : NONE;
      reportedFrom = reportedFrom < next ? reportedFrom : NONE;
      outstanding.dropAfter(kept);
      reassembler.drop();
      page.close();
      enter(epochs);
    }
  }

  /** Returns the next message from the node's memory, unless that is of another epoch. */
  private Optional<NumberedMessage> remembered() {
    return log.epochs().current() == epoch ? log.history().get(next) : Optional.empty();
  }

  void onMessage(NumberedMessage message) {
    advance();
    if (isOpen
        && next <= message.sequence()
        && hasCaughtUp
        && options.whenSlow() != WhenSlow.BLOCK) {
      boundWaiting();
    }
  }

  /** Delivers the available messages while the window has capacity. */
  void advance() {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    follow(log.epochs());
    boolean proceeds = isOpen;
    while (proceeds) {
      Optional<NumberedMessage> message = find();
      boolean hasCapacity =
          outstanding.hasCapacity(options, message.map(reassembler::size).orElse(0));
      if (hasCapacity) {
        notifyMissed();
      }
      proceeds = message.isPresent() && hasCapacity && isOpen && isWhole(message.get());
      if (proceeds) {
        deliver(message.get());
        proceeds = isOpen;
      }
    }
    isAdvancing = false;
    readIfBehind();
  }

  private Optional<NumberedMessage> find() {
    Optional<NumberedMessage> large = reassembler.find(next);
    if (large.isPresent()) {
      return large;
    }
    Optional<NumberedMessage> remembered = remembered();
    if (remembered.isPresent()) {
      page.close();
      return remembered;
    }
    return page.find(next);
  }

  /** Returns false for a manifest, and starts to reassemble its message. */
  private boolean isWhole(NumberedMessage message) {
    boolean isManifest = reassembler.isManifest(message);
    if (isManifest) {
      int asked = epoch;
      reassembler.begin(
          message,
          () -> reassembled(asked),
          () -> chunkIsGone(asked, message.sequence()),
          this::advance);
    }
    return !isManifest;
  }

  private void reassembled(int asked) {
    if (asked != epoch) {
      reassembler.drop();
    }
    advance();
  }

  private void chunkIsGone(int asked, long sequence) {
    if (isOpen && asked == epoch && next == sequence) {
      miss(sequence + 1);
    }
    advance();
  }

  /** An exception from the subscriber affects neither the node nor other subscribers. */
  private void deliver(NumberedMessage message) {
    next = message.sequence() + 1;
    source.context().counters().delivered++;
    reassembler.drop();
    long first = reportedFrom == NONE ? message.sequence() : reportedFrom;
    reportedFrom = NONE;
    var delivery = new DeliveryWindow.Delivery(first, message.payload().size());
    outstanding.add(delivery);
    try {
      Event event =
          new Event(source.topic(), message.sequence(), message.payload(), message.time(), 1);
      subscriber.received(event, () -> acknowledge(delivery));
    } catch (RuntimeException thrown) {
      source.context().subscriberFailed(source.topic(), "message " + message.sequence(), thrown);
      acknowledge(delivery);
    }
  }

  private void acknowledge(DeliveryWindow.Delivery delivery) {
    if (outstanding.acknowledge(delivery)) {
      settled.run();
      advance();
    }
  }

  private void readIfBehind() {
    boolean isBehind = next <= log.last();
    hasCaughtUp = hasCaughtUp || isOpen && !isBehind && page.isEmpty();
    boolean isLoaded = !page.isEmpty() || remembered().isPresent();
    if (isOpen && isBehind && !isLoaded && !isReading && outstanding.hasCapacity(options, 0)) {
      isReading = true;
      int asked = epoch;
      source.read(next - 1, result -> read(asked, result));
    }
  }

  private void read(int asked, Result<Ledgers.Page> result) {
    if (!isOpen) {
      isReading = false;
      return;
    }
    long before = next;
    if (result instanceof Result.Ok<Ledgers.Page> ok) {
      follow(ok.value().epochs());
      if (asked == epoch && ok.value().epochs().current() == epoch) {
        take(ok.value());
      }
    }
    boolean isFurther = asked != epoch || next > before || !page.isEmpty();
    if (isFurther) {
      isReading = false;
      advance();
      page.keep();
    } else {
      source.context().after(RETRY_DELAY, this::readAgain);
    }
  }

  private void readAgain() {
    isReading = false;
    advance();
  }

  private void take(Ledgers.Page some) {
    if (some.first() > next) {
      miss(some.first());
    }
    page.open(some, next);
  }

  private void miss(long upTo) {
    source.context().counters().skipped += upTo - next;
    missedFrom = missedFrom == NONE ? next : missedFrom;
    next = upTo;
  }

  private void notifyMissed() {
    if (missedFrom != NONE) {
      MissedMessages missed = new MissedMessages(source.topic(), missedFrom, next - missedFrom);
      reportedFrom = reportedFrom == NONE ? missedFrom : reportedFrom;
      missedFrom = NONE;
      try {
        subscriber.missed(missed);
      } catch (RuntimeException thrown) {
        source.context().subscriberFailed(source.topic(), "the notice of " + missed, thrown);
      }
    }
  }

  /** Applies the slow-subscriber policy, unless the cursor is only waiting for a read. */
  private void boundWaiting() {
    long first = next;
    while (!isReading && !reassembler.isInFlight() && isTooFarBehind(first)) {
      first = Math.max(first + 1, log.history().base() + 1);
    }
    if (first == next) {
      return;
    }
    if (options.whenSlow() == WhenSlow.DROP_OLDEST) {
      miss(first);
      return;
    }
    String reason =
        "a subscriber of %s is too slow: message %d was unacknowledged when message %d arrived"
            .formatted(source.topic(), outstanding.first(next), log.last());
    cutOff.accept(Failure.of(Failure.Kind.OVERLOADED, reason));
  }

  private boolean isTooFarBehind(long from) {
    return from <= log.history().base()
        || log.last() - from >= options.bufferMessages()
        || from < log.last() && log.history().bytesFrom(from) > options.bufferBytes();
  }

  void checkInvariants() {
    outstanding.checkInvariants(options);
    Invariant.holds(missedFrom <= next, "a gap lies ahead of its cursor", source.topic(), next);
    Invariant.holds(!isClosed || !isOpen && page.isEmpty(), "a closed cursor is still in use");
  }
}
