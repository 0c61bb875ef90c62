package io.kringle.replication.raft;

import io.kringle.ring.World;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The replicated clock of a key range (arc), in milliseconds since its creation. The leader sends
 * its time with the log, and each member counts on from there, so that the next leader continues.
 * The clock stops only while all members are down. After a restart it resumes from the time of the
 * graceful stop, or else from the latest time in the log or the metadata.
 *
 * <p>A member that is ahead of its leader (its clock is faster, or it counted while the current
 * majority was down) goes back to the leader's time. Otherwise newer records would expire too soon
 * once it leads.
 *
 * <p>Invariant: a member with an entry in its log has at most the time of a leader that had the
 * entry, so no record expires too soon. Times do not decrease along the log.
 *
 * <p>The clock starts at 0 and saturates. It needs no wall clock, on which nodes may disagree by
 * hours; only the drift of the leader's clock affects it.
 */
public final class ArcClock {
  /** A checkpoint is this far behind, so that message delays do not invalidate it. */
  private static final long RESERVE_MILLIS = Duration.ofSeconds(1).toMillis();

  private final World world;
  private long base;
  private long since;

  /** The latest time from this term's leader; older messages may still arrive. */
  private long leaderTime;

  private long term;

  /** The time of the latest committed entry, which every future leader has. */
  private long committedTime;

  /** The time from which a restart would resume. */
  private long checkpointed;

  private long reserve = RESERVE_MILLIS;

  public ArcClock(World world, long time) {
    this.world = world;
    this.committedTime = time;
    this.checkpointed = time;
    set(time);
  }

  private void set(long time) {
    base = Math.max(0, time);
    since = world.now();
  }

  public long now() {
    long counted = TimeUnit.NANOSECONDS.toMillis(world.now() - since);
    return Math.min(base, Long.MAX_VALUE - counted) + counted;
  }

  /** Advances to the time of an entry with which this node is about to lead. */
  public void advanceTo(long time) {
    if (time > now()) {
      set(time);
    }
  }

  /** Records the time of a committed entry. */
  public void applied(long time) {
    committedTime = Math.max(committedTime, time);
  }

  /** Adopts the leader's time; returns whether it is so early that a new checkpoint is needed. */
  boolean follow(long newTerm, long time) {
    if (newTerm == term && time <= leaderTime) {
      return false;
    }
    term = newTerm;
    leaderTime = time;
    set(time);
    // A restart initializes this from the checkpoint, which may be ahead of this leader.
    committedTime = Math.min(committedTime, time);
    return time < checkpointed;
  }

  /** Returns the milliseconds since the latest committed time, or since the start. */
  public long sinceCommitted() {
    return Math.max(0, now() - committedTime);
  }

  /** Makes every further {@link #checkpoint} exact, because the node is about to stop. */
  void stopping() {
    reserve = 0;
  }

  /** Returns the time to resume from after a restart. */
  public long checkpoint() {
    checkpointed = Math.max(committedTime, now() - reserve);
    return checkpointed;
  }
}
