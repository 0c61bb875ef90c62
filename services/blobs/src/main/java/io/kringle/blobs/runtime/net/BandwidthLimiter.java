package io.kringle.blobs.runtime.net;

import io.kringle.common.RateLimiter;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;

/**
 * Shares a byte rate among connections, which take turns. A turn is worth 10 ms of the rate, and at
 * most 100 ms of unused rate are saved up. Confined to the event loop.
 */
final class BandwidthLimiter {
  private static final int BURSTS_PER_SECOND = 10;
  private static final int TURNS_PER_SECOND = 100;

  private final ScheduledExecutorService loop;
  private final LongSupplier nanos;
  private final RateLimiter rate;
  private final int bytesPerTurn;
  private final Queue<IntUnaryOperator> waiting = new ArrayDeque<>();

  private boolean isScheduled;

  /** Creates a limiter; a rate of zero is unlimited. */
  BandwidthLimiter(ScheduledExecutorService loop, LongSupplier nanos, long bytesPerSecond) {
    this.loop = loop;
    this.nanos = nanos;
    long burst = bytesPerSecond / BURSTS_PER_SECOND;
    rate = new RateLimiter(bytesPerSecond == 0 ? Double.POSITIVE_INFINITY : bytesPerSecond, burst);
    long turn = bytesPerSecond == 0 ? Long.MAX_VALUE : bytesPerSecond / TURNS_PER_SECOND;
    bytesPerTurn = (int) Math.max(SwarmFrames.MIN_CHUNK, Math.min(Integer.MAX_VALUE, turn));
    // No time has been saved up yet.
    rate.take(burst, nanos.getAsLong());
  }

  /**
   * Queues one turn, which runs in a later task. A connection must not queue two at once.
   *
   * @param turn takes the number of bytes that it may transfer, and returns how many it has used
   */
  void await(IntUnaryOperator turn) {
    waiting.add(turn);
    if (!isScheduled) {
      isScheduled = true;
      loop.execute(this::serve);
    }
  }

  /** Serves one round, so that the loop reads its sockets between rounds. */
  private void serve() {
    long now = nanos.getAsLong();
    for (int turns = waiting.size(); turns > 0 && rate.delay(now) == 0; turns--) {
      rate.take(waiting.remove().applyAsInt(bytesPerTurn), now);
    }
    isScheduled = !waiting.isEmpty();
    if (isScheduled) {
      var _ = loop.schedule(this::serve, rate.delay(now), TimeUnit.NANOSECONDS);
    }
  }
}
