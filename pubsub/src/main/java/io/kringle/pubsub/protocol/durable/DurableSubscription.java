package io.kringle.pubsub.protocol.durable;

import io.kringle.Retention;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Acquires a durable subscription for one subscriber, commits its offset, and detects a takeover.
 *
 * <p>Guarantees:
 *
 * <ol>
 *   <li>The offset is committed before the confirmation, after every {@value #COMMIT_THRESHOLD}
 *       acknowledged messages, once a second if it has advanced, and on cancellation.
 *   <li>The next subscriber, on any node, starts after the committed offset. After a crash, later
 *       messages are redelivered in order. Only messages that are no longer retained are lost, and
 *       they are reported.
 *   <li>The last subscriber to acquire the subscription holds it, and notifies the former holder.
 *       If that notice is lost, the former holder finds out at its next commit, or within {@value
 *       #POLL_INTERVAL} seconds if idle. Until then, both receive messages.
 * </ol>
 *
 * <p>Invariants: the committed offset never exceeds the acknowledged messages. One write is in
 * flight at a time, except for the final one.
 */
public final class DurableSubscription {
  private static final int COMMIT_THRESHOLD = 256;
  private static final int POLL_INTERVAL = 30;
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** Retains several entries, so that a former holder that writes again still sees the takeover. */
  public static final Retention RETENTION = new Retention(8, 1 << 16, Records.MAX_TTL);

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final String topic;
  private final String name;
  private final LedgerName ledger;
  private final LongSupplier offset;
  private final IntSupplier epoch;
  private final Consumer<Failure> lost;
  private DurableState found = new DurableState(0, 0, Optional.empty(), 0, Optional.empty());
  private Timer timer = Timer.NONE;

  /** The sequence number of the acquiring entry; 0 before the acquisition. */
  private long term;

  /** The sequence number of the last known entry. */
  private long seen;

  private long committed;

  private int idleTicks;
  private boolean isWriting;
  private boolean isClosed;

  /**
   * Creates a subscription that is not acquired yet.
   *
   * @param offset supplies the sequence number up to which all messages are acknowledged
   * @param epoch supplies the topic's epoch, to which that number refers
   * @param lost called once if the subscription is taken over, deleted or denied
   */
  public DurableSubscription(
      TopicsContext context,
      DurableSubscriptions durables,
      String topic,
      String name,
      LongSupplier offset,
      IntSupplier epoch,
      Consumer<Failure> lost) {
    this.context = context;
    this.durables = durables;
    this.topic = topic;
    this.name = name;
    this.ledger = DurableSubscriptions.ledger(topic, name);
    this.offset = offset;
    this.epoch = epoch;
    this.lost = lost;
  }

  LedgerName ledger() {
    return ledger;
  }

  long term() {
    return term;
  }

  /** Reads the committed offset, retrying until it succeeds or this object is closed. */
  public void find(Consumer<DurableState> then) {
    read(
        state -> {
          found = state;
          then.accept(state);
        },
        () -> find(then));
  }

  /** Acquires the subscription, retrying until it succeeds or this object is closed. */
  public void take(Runnable taken) {
    if (found.offset().isPresent()) {
      append(taken);
      return;
    }
    context
        .retain(ledger, RETENTION)
        .start(either(kept -> append(taken), () -> again(() -> take(taken))));
  }

  private void append(Runnable taken) {
    if (isClosed) {
      return;
    }
    long now = offset.getAsLong();
    write(
        new DurableEntry(DurableEntry.ACQUIRE, now, epoch.getAsInt(), context.self()),
        sequence -> {
          if (!isClosed) {
            took(sequence, now);
            taken.run();
          }
        },
        () -> again(() -> append(taken)));
  }

  private void took(long sequence, long at) {
    term = sequence;
    seen = sequence;
    committed = at;
    durables.hold(this);
    found.holder().ifPresent(peer -> durables.notifyHolder(peer, new TakenOver(topic, name, term)));
    timer = context.after(TICK, this::tick);
  }

  private void again(Runnable attempt) {
    context.after(
        RETRY_DELAY,
        () -> {
          if (!isClosed) {
            attempt.run();
          }
        });
  }

  /** Called after each acknowledgement. */
  public void progress() {
    if (offset.getAsLong() - committed >= COMMIT_THRESHOLD) {
      commit();
    }
  }

  private void tick() {
    timer = context.after(TICK, this::tick);
    if (offset.getAsLong() != committed) {
      commit();
    } else if (++idleTicks >= POLL_INTERVAL) {
      checkOwnership();
    }
  }

  private void commit() {
    if (term == 0 || isWriting || isClosed) {
      return;
    }
    isWriting = true;
    idleTicks = 0;
    long now = offset.getAsLong();
    write(
        new DurableEntry(term, now, epoch.getAsInt(), context.self()),
        sequence -> {
          isWriting = false;
          committed = now;
          boolean wasAlone = sequence == seen + 1;
          seen = sequence;
          if (!wasAlone && !isClosed) {
            checkOwnership();
          }
        },
        () -> isWriting = false);
  }

  private void checkOwnership() {
    idleTicks = 0;
    read(
        state -> {
          seen = Math.max(seen, state.last());
          if (state.offset().isEmpty() || state.term() > term) {
            lose();
          }
        },
        () -> {});
  }

  /** Handles a takeover by the entry with this sequence number. */
  void takenOver(long by) {
    if (by > term && !isClosed) {
      lose();
    }
  }

  private void lose() {
    stop();
    String reason =
        "the durable subscription '%s' to '%s' was taken over by another subscriber, or deleted";
    lost.accept(Failure.of(Failure.Kind.REFUSED, reason.formatted(name, topic)));
  }

  private void stop() {
    isClosed = true;
    durables.letGo(this);
    timer.cancel();
  }

  /** Commits the final offset, and runs {@code done} whether or not that succeeded. */
  public void close(Runnable done) {
    boolean isToWrite = !isClosed && term != 0 && offset.getAsLong() != committed;
    DurableEntry last =
        new DurableEntry(term, offset.getAsLong(), epoch.getAsInt(), context.self());
    stop();
    if (isToWrite) {
      write(last, sequence -> done.run(), done);
    } else {
      context.later(done);
    }
  }

  private void read(Consumer<DurableState> then, Runnable otherwise) {
    context
        .read(ledger, 0)
        .map(DurableState::of)
        .start(
            state -> {
              if (!isClosed) {
                either(then, () -> again(otherwise)).accept(state);
              }
            });
  }

  private void write(DurableEntry entry, Consumer<Long> then, Runnable otherwise) {
    context
        .append(ledger, entry.encode())
        .map(Ledgers.Appended::sequence)
        .start(either(then, otherwise));
  }

  private <T> Consumer<Result<T>> either(Consumer<T> then, Runnable otherwise) {
    return result -> {
      if (result.denial().isPresent() && !isClosed) {
        stop();
        lost.accept(result.denial().get());
      } else {
        result.proceed(failed -> otherwise.run(), then);
      }
    };
  }
}
