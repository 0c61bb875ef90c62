package io.kringle.replication.arcs;

import io.kringle.replication.context.Prefetch;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.ToLongFunction;

/**
 * Remembers the estimated number of key-value records in a key range (arc). Every leader lookup
 * returns it in the status, and counting may block a busy node for tens of milliseconds. A count is
 * reused for a while, unless it is low, and therefore cheap, or the range has changed.
 */
public final class RecordTally {
  private static final long CHEAP = 100;
  private static final long CACHE_TTL = Duration.ofSeconds(5).toNanos();

  private final World world;
  private final Prefetch prefetch;
  private final ToLongFunction<Arc> counting;
  private Arc arc = Arc.CIRCLE;
  private long countedAt;
  private long count;

  public RecordTally(World world, Prefetch prefetch, ToLongFunction<Arc> counting) {
    this.prefetch = prefetch;
    this.world = world;
    this.counting = counting;
  }

  /** While the sample is being loaded from disk, returns the previous count, but at least 1. */
  public long of(Arc wanted) {
    boolean isGood = wanted.equals(arc) && world.now() - countedAt < CACHE_TTL;
    if (count < CHEAP || !isGood) {
      if (!prefetch.isReady(reader -> reader.count(wanted), () -> of(wanted))) {
        return Math.max(1, count);
      }
      arc = wanted;
      countedAt = world.now();
      count = counting.applyAsLong(wanted);
    }
    return count;
  }
}
