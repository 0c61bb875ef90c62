package io.kringle.pubsub.internal.durable;

import io.kringle.Retention;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How one subscriber takes a durable subscription, keeps its place, and loses it again.
 *
 * <p>What is promised:
 *
 * <ol>
 *   <li>The place is written when the subscriber is done with {@value #COMMIT_THRESHOLD} messages
 *       more, once a second if it is done with any, and when it goes; and before it is confirmed.
 *   <li>The next subscriber that takes the subscription, on any node, begins after the place
 *       written last. So after a crash those messages come again that the subscriber was done with
 *       since, with their numbers, in order; and none is lost, but for what the topic does not keep
 *       any more, which is told.
 *   <li>The subscriber that took it last holds it. The former one is told by the next one; if it
 *       does not hear that, it finds out when it writes its place next, and when it has nothing to
 *       write within {@value #POLL_INTERVAL} seconds. Until then both get messages.
 * </ol>
 *
 * <p>Invariants: a place that was written is never ahead of what the subscriber is done with. One
 * item is being written at a time, but for the last.
 */
public final class DurableSubscription {
  private static final int COMMIT_THRESHOLD = 256;
  private static final int POLL_INTERVAL = 30;
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Until something that failed is tried again. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** Some marks, so that a former holder that writes once more finds the one that took it. */
  private static final Retention RETENTION = new Retention(8, 1 << 16, Records.MAX_TTL);

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final String topic;
  private final String name;
  private final Id ledger;
  private final LongSupplier place;
  private final Consumer<Failure> lost;
  private DurableState found = new DurableState(0, 0, Optional.empty(), Optional.empty());
  private @Nullable Timer timer;

  /** The item by which it was taken; 0: it was not. */
  private long term;

  /** The last item that is known of. */
  private long seen;

  /** The place that was written last. */
  private long committed;

  private int idleTicks;
  private boolean isWriting;
  private boolean isClosed;

  /**
   * One that was not taken.
   *
   * @param place everything up to this number its subscriber is done with
   * @param lost told why, once, when it is another's
   */
  public DurableSubscription(
      TopicsContext context,
      DurableSubscriptions durables,
      String topic,
      String name,
      LongSupplier place,
      Consumer<Failure> lost) {
    this.context = context;
    this.durables = durables;
    this.topic = topic;
    this.name = name;
    this.ledger = DurableSubscriptions.ledger(topic, name);
    this.place = place;
    this.lost = lost;
  }

  Id ledger() {
    return ledger;
  }

  long term() {
    return term;
  }

  // ---- taking

  /**
   * Finds the place, for as long as it takes.
   *
   * @param then told it, or that there is none yet; never once this is closed
   */
  public void find(Consumer<Optional<Long>> then) {
    read(
        state -> {
          found = state;
          then.accept(state.place());
        },
        () -> find(then));
  }

  /**
   * Takes the subscription, for as long as it takes.
   *
   * @param taken called when its subscriber holds it; never once this is closed
   */
  public void take(Runnable taken) {
    if (found.place().isPresent()) {
      append(taken);
      return;
    }
    context
        .ledgers()
        .retain(
            ledger,
            RETENTION,
            context.config().timeouts().publish(),
            retained -> {
              if (retained.isOk()) {
                append(taken);
              } else {
                again(() -> take(taken));
              }
            });
  }

  private void append(Runnable taken) {
    if (isClosed) {
      return;
    }
    long now = place.getAsLong();
    write(
        new DurableEntry(DurableEntry.ACQUIRE, now, context.self()),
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
    found.holder().ifPresent(peer -> durables.tell(peer, new TakenOver(topic, name, term)));
    timer = context.world().after(TICK, this::tick);
  }

  private void again(Runnable attempt) {
    context
        .world()
        .after(
            RETRY_DELAY,
            () -> {
              if (!isClosed) {
                attempt.run();
              }
            });
  }

  // ---- keeping

  /** The subscriber is done with something more. */
  public void progress() {
    if (place.getAsLong() - committed >= COMMIT_THRESHOLD) {
      commit();
    }
  }

  private void tick() {
    timer = context.world().after(TICK, this::tick);
    if (place.getAsLong() != committed) {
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
    long now = place.getAsLong();
    write(
        new DurableEntry(term, now, context.self()),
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

  /** Whether it is another's meanwhile. */
  private void checkOwnership() {
    idleTicks = 0;
    read(
        state -> {
          seen = Math.max(seen, state.last());
          if (state.place().isEmpty() || state.term() > term) {
            lose();
          }
        },
        () -> {});
  }

  /** Another subscriber has taken it by the item of this number. */
  void takenOver(long by) {
    if (by > term && !isClosed) {
      lose();
    }
  }

  private void lose() {
    stop();
    lost.accept(DurableSubscriptions.lost(topic, name));
  }

  private void stop() {
    isClosed = true;
    durables.letGo(this);
    if (timer != null) {
      timer.cancel();
    }
  }

  /**
   * The subscriber goes; its place is written a last time.
   *
   * @param done called when that is over, well or not
   */
  public void close(Runnable done) {
    boolean isToWrite = !isClosed && term != 0 && place.getAsLong() != committed;
    DurableEntry last = new DurableEntry(term, place.getAsLong(), context.self());
    stop();
    if (isToWrite) {
      write(last, sequence -> done.run(), done);
    } else {
      context.world().after(Duration.ZERO, done);
    }
  }

  // ---- the ledger

  private void read(Consumer<DurableState> then, Runnable otherwise) {
    context
        .ledgers()
        .read(
            ledger,
            0,
            context.config().timeouts().publish(),
            page -> {
              if (isClosed) {
                return;
              }
              if (page instanceof Result.Ok<Ledgers.Page> ok) {
                then.accept(DurableState.of(ok.value()));
              } else {
                again(otherwise);
              }
            });
  }

  private void write(DurableEntry entry, LongConsumer then, Runnable otherwise) {
    context
        .ledgers()
        .append(
            ledger,
            entry.encode(),
            context.config().timeouts().publish(),
            appended -> {
              if (appended instanceof Result.Ok<Ledgers.Appended> ok) {
                then.accept(ok.value().sequence());
              } else {
                otherwise.run();
              }
            });
  }
}
