package io.kringle.replication.messages;

import io.kringle.ring.Added;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/**
 * What is kept of a replica that was given up, in place of its {@link ArcMeta}.
 *
 * @param generation of a committed configuration that the node is no member of
 * @param term highest that the replica had heard of
 * @param number of this removal among those of the node, ascending
 * @param merge by which the arc ended; empty if it went on without this node
 * @param splits which the arc had been through when it ended
 */
public record RemovedReplica(
    long generation,
    long term,
    long number,
    @Added Optional<PastMerge> merge,
    @Added List<PastSplit> splits)
    implements Message {
  public RemovedReplica {
    splits = List.copyOf(splits);
  }
}
