package io.kringle.routing.table;

import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates the failure rate of peers, which tunes probing (Castro, Costa, Rowstron 2004, section
 * 4.1, "self-tuning").
 *
 * <p>Invariant: at most the latest {@value #MAX_DEATHS} deaths within {@link #WINDOW}, oldest
 * first.
 */
public final class FailureRate {
  private static final int MAX_DEATHS = 32;
  private static final Duration WINDOW = Duration.ofHours(1);
  private static final Duration MIN_OBSERVATION = Duration.ofMinutes(1);

  private final World world;
  private final Deque<Long> deaths = new ArrayDeque<>();
  private long since;

  public FailureRate(World world) {
    this.world = world;
    this.since = world.now();
  }

  public void died() {
    deaths.addLast(world.now());
    if (deaths.size() > MAX_DEATHS) {
      since = deaths.removeFirst();
    }
  }

  /**
   * Estimates the mean lifetime of {@code known} peers. Counts one extra death, so that the
   * estimate is finite, and grows, while none has been observed.
   */
  public double meanLifetimeNanos(int known) {
    long oldest = world.now() - WINDOW.toNanos();
    while (!deaths.isEmpty() && deaths.getFirst() - oldest < 0) {
      since = deaths.removeFirst();
    }
    long watched = Math.max(MIN_OBSERVATION.toNanos(), world.now() - since);
    return (double) watched * Math.max(1, known) / (deaths.size() + 1);
  }
}
