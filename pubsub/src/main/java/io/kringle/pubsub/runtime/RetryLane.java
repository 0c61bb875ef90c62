package io.kringle.pubsub.runtime;

import io.kringle.GroupOptions;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of a durable subscription's handler in order, and repeats one that has failed
 * before any later call begins. The back-off is that of a consumer group. Thread-safe; the
 * subscription's buffer bounds the number of calls.
 */
final class RetryLane {
  private static final int MAX_DOUBLINGS = Integer.numberOfTrailingZeros(GroupOptions.MAX_BACKOFF);

  private final Executor lane;
  private final BiConsumer<Duration, Runnable> timers;

  /** By the order of submission. Guarded by this, like the fields below. */
  private final NavigableMap<Long, Call> queued = new TreeMap<>();

  private long submitted;
  private long discardedBefore;
  private boolean isPaused;

  private record Call(Consumer<Runnable> body, int failures) {}

  RetryLane(Executor lane, BiConsumer<Duration, Runnable> timers) {
    this.lane = lane;
    this.timers = timers;
  }

  /** Queues a call, which runs its argument if it has failed. */
  void execute(Consumer<Runnable> call) {
    synchronized (this) {
      queued.put(submitted++, new Call(call, 0));
    }
    lane.execute(this::runNext);
  }

  /** Drops the queued calls, and repeats none that is running. */
  synchronized void discard() {
    queued.clear();
    discardedBefore = submitted;
    isPaused = false;
  }

  /** Ends the pause after a failure. */
  void resume() {
    int count;
    synchronized (this) {
      count = isPaused ? queued.size() : 0;
      isPaused = false;
    }
    for (int i = 0; i < count; i++) {
      lane.execute(this::runNext);
    }
  }

  private void runNext() {
    Map.Entry<Long, Call> next = poll();
    if (next != null) {
      next.getValue().body().accept(() -> failed(next.getKey(), next.getValue()));
    }
  }

  private synchronized Map.@Nullable Entry<Long, Call> poll() {
    return isPaused ? null : queued.pollFirstEntry();
  }

  private void failed(long position, Call call) {
    synchronized (this) {
      if (position < discardedBefore) {
        return;
      }
      queued.put(position, new Call(call.body(), Math.min(call.failures() + 1, MAX_DOUBLINGS)));
      if (isPaused) {
        return;
      }
      isPaused = true;
    }
    timers.accept(
        GroupOptions.DEFAULT.retryDelay().multipliedBy(1L << call.failures()), this::resume);
  }
}
