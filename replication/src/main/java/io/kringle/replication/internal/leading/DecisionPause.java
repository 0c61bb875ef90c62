package io.kringle.replication.internal.leading;

import io.kringle.common.BoundedMap;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Map;

/**
 * Keeps a leader from committing and applying intents while backups take their snapshots. A pause
 * ends with the snapshot, with the term, or after {@link #MAX_DURATION}.
 */
public final class DecisionPause {
  private static final Duration MAX_DURATION = Duration.ofSeconds(4);
  private static final int MAX_PAUSES = 64;

  private final World world;

  /** The end of each pause, by its token. */
  private final Map<Long, Long> ends = new BoundedMap<>(MAX_PAUSES);

  DecisionPause(World world) {
    this.world = world;
  }

  /** Begins a pause, and returns its token. */
  long begin() {
    long token = world.random().nextLong();
    ends.put(token, world.now() + MAX_DURATION.toNanos());
    return token;
  }

  /** Ends a pause, and returns whether it has lasted until now. */
  public boolean end(long token) {
    return isActive() && ends.remove(token) != null;
  }

  boolean isActive() {
    ends.values().removeIf(end -> end - world.now() <= 0);
    return !ends.isEmpty();
  }
}
