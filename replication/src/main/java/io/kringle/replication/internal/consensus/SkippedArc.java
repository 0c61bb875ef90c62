package io.kringle.replication.internal.consensus;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.ArcMeta;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.PastSplit;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import java.util.List;

/**
 * An arc that has ids of a replica by a split or a merge that the replica never applies, since a
 * snapshot or its end takes it past.
 *
 * <p>A member of the arc that was split is a member of both halves, and its word may be needed in
 * either. If it has the split in its log, all before that is as it was decided (Raft's log
 * matching), and it applies the split after all: see {@link LogApplier#applyKnown}. If not, it
 * makes the other half without records, to be filled: it has promised nothing there yet, for the
 * split is what would have taken it in. The same is true of merges.
 *
 * @param arc its number
 * @param meta of a replica that is to be filled
 */
public record SkippedArc(long arc, ArcMeta meta) {
  /**
   * The halves that a replica has not come to, and that this node is a member of.
   *
   * @param splits of its arc, all of them committed
   */
  public static List<SkippedArc> of(Replica replica, List<PastSplit> splits) {
    return halves(replica, splits).stream().filter(half -> half.isOf(replica.node)).toList();
  }

  /**
   * The halves that a replica has not come to: those within its range, for a replica that was begun
   * after a split has never covered the other half.
   *
   * @param splits of its arc, all of them committed
   */
  public static List<SkippedArc> halves(Replica replica, List<PastSplit> splits) {
    return splits.stream()
        .filter(split -> split.index() > replica.applied())
        .filter(split -> isPart(replica.range(), split.half().arc()))
        .map(
            split ->
                new SkippedArc(
                    PastSplit.numberOfHalf(replica.arc, split.index()),
                    ArcMeta.awaitingSnapshot(split.half(), split.term())))
        .toList();
  }

  /** The ids that it has. */
  public Arc range() {
    return meta.configuration().arc();
  }

  /** Whether this node is a member of it, and has not been removed since. */
  public boolean isOf(ReplicationContext node) {
    Configuration members = meta.configuration();
    return members.includes(node.self())
        && node.removedReplicas.unknownTo(arc, members.generation()).isEmpty();
  }

  /** Whether a split can have taken these ids from a replica, which keeps its first id. */
  private static boolean isPart(Arc range, Arc half) {
    return range.covers(half) && range.canSplit(half.from());
  }

  /** Stores it by the batch that takes away, or narrows, the replica that has missed it. */
  public void store(ReplicationContext node, ArcStorage.Batch batch) {
    batch.putMeta(arc, Bytes.of(node.codec.encode(meta)));
  }

  /** Begins it, once that batch is committed. */
  public void begin(ReplicationContext node) {
    begin(node, false);
  }

  /** The same; this node may stand for election at once. */
  public void begin(ReplicationContext node, boolean campaigns) {
    node.replicas.begin(arc, meta, campaigns);
  }
}
