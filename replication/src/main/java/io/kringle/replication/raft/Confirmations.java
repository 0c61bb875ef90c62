package io.kringle.replication.raft;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a majority has confirmed the Raft leader since some moment, by a round or by a
 * commit. A response then needs no round of its own: no other leader existed at that moment.
 */
public final class Confirmations {
  private final Replica replica;
  private final Quorum members;
  private final ReadQueue rounds;

  /** The latest mark that is known to be confirmed, and a later one that may be next. */
  private @Nullable Mark confirmed;

  private @Nullable Mark candidate;

  /** A moment: every later round and entry is first sent after it. */
  public record Mark(long round, long index, long clock) {}

  Confirmations(Replica replica, Quorum members, ReadQueue rounds) {
    this.replica = replica;
    this.members = members;
    this.rounds = rounds;
  }

  /** Returns the present moment. */
  public Mark mark() {
    Mark now = new Mark(rounds.round(), replica.log.last(), replica.node.world.clock());
    if (candidate != null && isConfirmed(candidate)) {
      confirmed = candidate;
      candidate = now;
    } else if (candidate == null
        || (candidate.round == now.round && candidate.index == now.index)) {
      candidate = now;
    }
    return now;
  }

  /** Whether this node still led at a moment, or at most {@code maxAgeMillis} before it. */
  public boolean hasLedAt(Mark mark, long maxAgeMillis) {
    return isConfirmed(mark)
        || (confirmed != null
            && mark.clock - confirmed.clock < TimeUnit.MILLISECONDS.toNanos(maxAgeMillis));
  }

  private boolean isConfirmed(Mark mark) {
    return replica.commit() > mark.index
        || members.agreed(progress -> progress.ackedRound, rounds.round()) > mark.round;
  }
}
