package io.kringle.replication.internal.consensus;

import io.kringle.ring.World;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The time of an arc, in milliseconds since it was made. The leader counts it, and tells the other
 * members along with the log. Each member counts on from what it was told last, so that the next
 * leader goes on from there. The clock stands still only while all members are down. After a
 * restart it resumes from the time of the orderly stop, or else from the latest time in the log or
 * the metadata.
 *
 * <p>A member may be ahead of its leader: its clock is faster, or it counted while the present
 * majority was down. It then goes back to the leader's time. Otherwise records that were written
 * since would expire too soon once it leads itself.
 *
 * <p>Invariant: a member with an entry in its log has the time of a leader that had the entry, or
 * an earlier time; so no record expires too soon. Along the log, times do not fall.
 *
 * <p>It begins at 0 and stands still at the last number there is.
 *
 * <p>It needs no clock of the day, which nodes may disagree about by hours; drift of the leader's
 * clock is all that it suffers from.
 */
public final class ArcClock {
  /** So much less than the time is noted, so that a delay of messages does not change the note. */
  private static final long RESERVE_MILLIS = Duration.ofSeconds(1).toMillis();

  private final World world;
  private long base;
  private long since;

  /** What the leader of this term has told last; what was sent before that may come after it. */
  private long leaderTime;

  private long term;

  /** Of the latest committed entry, which every leader has from now on. */
  private long committedTime;

  /** From where on a restart would count. */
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

  /** An entry, which this node is to lead with, is of this time. */
  public void advanceTo(long time) {
    if (time > now()) {
      set(time);
    }
  }

  /** An entry of this time is committed. */
  public void applied(long time) {
    committedTime = Math.max(committedTime, time);
  }

  /**
   * It is this late for the leader of a term.
   *
   * @return whether that is so much earlier that it is to be noted anew
   */
  boolean follow(long newTerm, long time) {
    if (newTerm == term && time <= leaderTime) {
      return false;
    }
    term = newTerm;
    leaderTime = time;
    set(time);
    // A restart initializes settled from the note, which may be ahead of this leader.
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

  /** The time to go on from after a restart. */
  public long checkpoint() {
    checkpointed = Math.max(committedTime, now() - reserve);
    return checkpointed;
  }
}
