package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.SubscribeOptions.WhenSlow;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.PageFetcher;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The cursor of a subscriber on a node that takes part in the topic's tree.
 *
 * <p>Messages come from the node's memory if they are there, and otherwise from ledger pages. One
 * code path thus serves subscribers that start in the past, lag or keep up, and there is no switch
 * between catching up and live delivery.
 *
 * <p>It holds at most one page, within the bound of {@link PageFetcher}. A cursor that has caught
 * up and has no unacknowledged messages holds nothing.
 */
final class TopicCursor extends Cursor {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final TreeCursors all;
  private final TopicLog log;
  private final OpenPage page;

  /** The large message whose key has matched the filter, or 0. */
  private long matched;

  private boolean isReading;
  private boolean hasCaughtUp;

  /** Whether {@link TreeCursors} keeps its position, so that {@code next} is out of date. */
  private boolean isResting;

  TopicCursor(TreeCursors all, Owner owner, SubscribeOptions options) {
    super(all.context, all.topic, owner, options);
    this.all = all;
    this.log = all.log;
    this.page = new OpenPage(context.pages());
  }

  private boolean isFiltered() {
    return !options.keyPrefix().isEmpty();
  }

  @Override
  void seek(Start from, OptionalInt readIn, long last, Runnable positioned) {
    page.close();
    switch (from) {
      case Start.Now _ -> {
        startAt(last + 1, log.epochs());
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
    readPage(
        given.orElse(0L),
        result -> {
          if (!(result instanceof Result.Ok<Ledgers.Page> ok)) {
            context.after(RETRY_DELAY, () -> seekAfter(given, readIn, positioned));
          } else if (!isClosed) {
            seekInPage(ok.value(), given, readIn);
            positioned.run();
          }
        });
  }

  /** After the loss of a server, thousands of filters resume from about the same position. */
  private void readPage(long after, Consumer<Result<Ledgers.Page>> done) {
    if (isFiltered()) {
      context.pages().readShared(LedgerName.of(topic), after, done);
    } else {
      context.pages().read(LedgerName.of(topic), after, done);
    }
  }

  private void seekInPage(Ledgers.Page first, Optional<Long> given, OptionalInt readIn) {
    startAt(
        given.map(after -> validPart(after, readIn, first) + 1).orElse(first.first()),
        first.epochs());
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

  @Override
  long position() {
    return isResting ? all.position() : next - 1;
  }

  @Override
  long published() {
    return Math.max(log.last(), position());
  }

  @Override
  void close() {
    wake();
    super.close();
    page.close();
    all.remove(this);
  }

  /** Takes the position back from {@link TreeCursors}. */
  void wake() {
    if (isResting) {
      next = all.position() + 1;
      isResting = false;
      all.woken(this);
    }
  }

  private void enter(LedgerEpochs epochs) {
    if (follow(epochs)) {
      matched = 0;
      page.close();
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

  @Override
  void deliverAvailable() {
    wake();
    enter(log.epochs());
    boolean proceeds = isOpen;
    while (proceeds) {
      while (isFiltered()
          && !hasUnreportedGap()
          && all.blocks().lacks(epoch, next, options.keyPrefix())) {
        next += KeyBlocks.SIZE;
      }
      Optional<NumberedMessage> message = find();
      proceeds =
          makeRoom(message.map(reassembler::size).orElse(0))
              && message.isPresent()
              && offer(message.get())
              && isOpen;
    }
  }

  /** Delivers a message or filters it out; false if that needs a read. */
  private boolean offer(NumberedMessage message) {
    if (!isFiltered() || matched == next) {
      return tryDeliver(message);
    }
    Optional<String> key = context.keys().find(topic, message.payload());
    if (key.isEmpty()) {
      readKey(message);
      return false;
    }
    if (log.last() - next >= KeyBlocks.SIZE) {
      all.blocks().add(epoch, next, key.get());
    }
    if (key.get().startsWith(options.keyPrefix())) {
      matched = next;
      return tryDeliver(message);
    }
    next++;
    return true;
  }

  private void readKey(NumberedMessage large) {
    if (isReading) {
      return;
    }
    isReading = true;
    int asked = epoch;
    context
        .keys()
        .read(topic, large.payload())
        .start(key -> {
          if (!(key instanceof Result.Ok<Optional<String>> ok)) {
            context.after(RETRY_DELAY, this::readAgain);
          } else if (ok.value().isPresent()) {
            readAgain();
          } else {
            isReading = false;
            chunkIsGone(asked, large.sequence());
          }
        });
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

  @Override
  void advanced() {
    boolean isBehind = next <= log.last();
    hasCaughtUp = hasCaughtUp || (isOpen && !isBehind && page.isEmpty());
    boolean isLoaded = !page.isEmpty() || remembered().isPresent();
    if (!isOpen || isLoaded || isReading) {
      return;
    }
    if (isBehind && outstanding.hasCapacity(options, 0)) {
      isReading = true;
      int asked = epoch;
      readPage(next - 1, result -> read(asked, result));
    } else if (!isBehind
        && isFiltered()
        && !hasUnreportedGap()
        && epoch == log.epochs().current()) {
      isResting = all.tryRest(this);
    }
  }

  private void read(int asked, Result<Ledgers.Page> result) {
    if (!isOpen) {
      isReading = false;
      return;
    }
    long before = next;
    if (result instanceof Result.Ok<Ledgers.Page> ok) {
      enter(ok.value().epochs());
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
      context.after(RETRY_DELAY, this::readAgain);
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
            .formatted(topic, outstanding.first(next), log.last());
    owner.cutOff(Failure.of(Failure.Kind.OVERLOADED, reason));
  }

  private boolean isTooFarBehind(long from) {
    return from <= log.history().base()
        || log.last() - from >= options.bufferMessages()
        || (from < log.last() && log.history().bytesFrom(from) > options.bufferBytes());
  }

  @Override
  void checkInvariants() {
    super.checkInvariants();
    Invariant.holds(!isClosed || page.isEmpty(), "a closed cursor has a page");
  }
}
