package io.kringle.replication.arcs;

import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.raft.Replica;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides whether a replica may be deleted after its group has continued without it. It may be the
 * only one with writes that the others have lost unnoticed (ADR 14).
 *
 * <p>Invariant: committed writes are deleted only if the history of another replica includes them.
 */
final class HistoryCheck {

  /** The first node to answer may not know the history, so the others get this long. */
  private static final long TIMEOUT = Duration.ofSeconds(10).toNanos();

  private final RaftGroup group;

  /** Outlasts the reply, because a stale replica may need several to account for all its ids. */
  private boolean isCovered;

  private OptionalLong deadline = OptionalLong.empty();

  HistoryCheck(RaftGroup group) {
    this.group = group;
  }

  /**
   * Returns whether the replica may be deleted now. It sets the replica aside if a history
   * contradicts it, or if none has covered it in time.
   *
   * @param generation of a committed configuration that has ended the replica
   */
  boolean permitsDeletion(List<CommittedTerms> histories, long generation) {
    Replica replica = group.replica;
    if (!replica.divergesFrom(histories)) {
      isCovered |=
          histories.stream()
              .anyMatch(each ->
                  each.arc() == replica.arc && replica.isCoveredBy(each.last(), each.starts()));
      if (isCovered || !replica.hasOwnRows()) {
        return true;
      }
      long now = replica.node.world.now();
      deadline = OptionalLong.of(deadline.orElse(now + TIMEOUT));
      if (now - deadline.getAsLong() < 0) {
        return false;
      }
    }
    group.setAsideLostWrites(OptionalLong.of(generation));
    return false;
  }
}
