package io.kringle.replication.messages.stored;

import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/**
 * The tombstone of a removed replica, stored in place of its {@link ArcMeta}.
 *
 * @param generation of a committed configuration that excludes this node
 * @param term the replica's last term
 * @param number orders the removals of this node
 * @param merge the merge that ended the arc; empty if the arc continued without this node
 * @param splits the arc's past splits when it ended
 * @param history empty if the replica had diverged, or had no log
 */
public record RemovedReplica(
    long generation,
    long term,
    long number,
    Optional<PastMerge> merge,
    List<PastSplit> splits,
    Optional<CommittedTerms> history)
    implements Message {
  public RemovedReplica {
    splits = List.copyOf(splits);
  }
}
