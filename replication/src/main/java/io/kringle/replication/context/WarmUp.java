package io.kringle.replication.context;

import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Tells whether this node's JVM is still compiling after its start, and whether that matters. Until
 * it has finished, a node is several times slower. Under load it therefore only follows at first,
 * then leads, and is ready once it has compiled the leader's code too.
 *
 * <p>Invariant: a warm-up that has ended never begins again, and it ends within {@link #MAX_TIME}.
 */
public final class WarmUp {
  /** An application in the same JVM may keep the compiler busy for longer. */
  static final Duration MAX_TIME = Duration.ofMinutes(2);

  static final Duration PERIOD = Duration.ofSeconds(2);

  /** A period is calm if the compiler has worked for less than this. */
  static final Duration CALM = PERIOD.dividedBy(5);

  /** Enough for the leadership to arrive after the first of them, and to cause more work. */
  static final int CALM_PERIODS = 3;

  /** The log entries between two ticks that a cold node still handles in time. */
  static final int LIGHT_LOAD = 50;

  /** A cold leader may stall for seconds, during which its load is not over. */
  static final Duration LOAD_MEMORY = Duration.ofSeconds(10);

  /** Long enough for a new leader to compile the code that serves its requests. */
  static final Duration BACKGROUND_DELAY = Duration.ofSeconds(5);

  private final World world;
  private final LongSupplier appliedEntries;
  private final long begunAt;
  private long periodBegunAt;
  private Duration compiled;
  private int calmPeriods;
  private boolean mayLead;
  private boolean isOver;
  private long applied;
  private long loadedUntil;

  WarmUp(World world, LongSupplier appliedEntries) {
    this.world = world;
    this.appliedEntries = appliedEntries;
    begunAt = world.now();
    periodBegunAt = begunAt;
    loadedUntil = begunAt;
    compiled = world.compilationTime();
    isOver = compiled.isZero();
  }

  /** Whether the code of a follower is compiled. */
  public boolean mayLead() {
    return mayLead || isOver;
  }

  public boolean isOver() {
    return isOver;
  }

  /** Whether this node's arcs have more writes than a cold node could serve. */
  public boolean isLoaded() {
    return world.now() - loadedUntil < 0 || hasAppliedMany();
  }

  /** Whether this node is still too slow for the load of its arcs. */
  public boolean isStrained() {
    return !isOver && isLoaded();
  }

  /**
   * Returns how long a new leader should put off the work that no caller waits for. On a strained
   * node, it would delay the first requests of the term until they time out.
   */
  public Duration backgroundDelay() {
    return isStrained() ? BACKGROUND_DELAY : Duration.ZERO;
  }

  private boolean hasAppliedMany() {
    return appliedEntries.getAsLong() - applied > LIGHT_LOAD;
  }

  /**
   * Call it about twice a second.
   *
   * @param isFollowing whether the node has its replicas; before, it has nothing to compile
   */
  public void tick(boolean isFollowing) {
    if (hasAppliedMany()) {
      loadedUntil = world.now() + LOAD_MEMORY.toNanos();
    }
    applied = appliedEntries.getAsLong();
    isOver |= world.now() - begunAt >= MAX_TIME.toNanos();
    if (!isOver && world.now() - periodBegunAt >= PERIOD.toNanos()) {
      Duration before = compiled;
      compiled = world.compilationTime();
      periodBegunAt = world.now();
      boolean isCalm = isFollowing && compiled.minus(before).compareTo(CALM) < 0;
      calmPeriods = isCalm ? calmPeriods + 1 : 0;
      mayLead |= isCalm;
      isOver = calmPeriods >= CALM_PERIODS;
    }
  }
}
