package io.kringle.replication.backup;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Arc;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps a leader from committing transactions and changes of entities while backups take their
 * snapshots. A pause ends with the snapshot, with the term, with a split or merge, or after {@link
 * #MAX_DURATION}.
 */
public final class DecisionPause {
  private static final Duration MAX_DURATION = Duration.ofSeconds(4);
  private static final int MAX_PAUSES = 64;

  private final World world;
  private final Supplier<Arc> range;

  /** The range of the arc when the pauses began. */
  private Arc paused = Arc.CIRCLE;

  /** The end of each pause, by its token. */
  private final Map<Long, Long> ends = new BoundedMap<>(MAX_PAUSES);

  DecisionPause(World world, Supplier<Arc> range) {
    this.world = world;
    this.range = range;
  }

  /** Begins a pause, and returns its token. */
  long begin() {
    expire();
    paused = range.get();
    long token = world.random().nextLong();
    ends.put(token, world.now() + MAX_DURATION.toNanos());
    return token;
  }

  /** Ends a pause, and returns whether it has lasted until now. */
  public boolean end(long token) {
    return isActive() && ends.remove(token) != null;
  }

  boolean isActive() {
    expire();
    return !ends.isEmpty();
  }

  /** Call it whenever the range may have changed: another leader decides for ids that it loses. */
  void expire() {
    if (!ends.isEmpty()) {
      ends.values().removeIf(end -> end - world.now() <= 0 || !paused.equals(range.get()));
    }
  }
}
