package io.kringle.replication.raft;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.ring.Arc;
import java.util.ArrayList;
import java.util.List;

/**
 * A key range (arc) that was created by a split or merge that this replica has missed. A snapshot,
 * or the replica's removal, skipped that log entry.
 *
 * <p>A member of a split arc is a member of both halves, and either half may need its vote. If its
 * log has the split, all earlier entries match (Raft's log matching), and it applies the split
 * after all ({@link LogApplier#applyKnown}). Otherwise it creates the other half without a log, to
 * receive a snapshot. That is safe: it has made no promise there, as only the split would have
 * added it. The same holds for merges.
 *
 * <p>Invariant: the node keeps its records of the range until that snapshot replaces them. The news
 * of a split does not show that any member still has the other half.
 *
 * @param arc the arc's number
 * @param meta the metadata of the new replica
 */
public record SkippedArc(long arc, ArcMeta meta) {
  /** Returns those skipped halves of these committed splits that include this node. */
  public static List<SkippedArc> of(Replica replica, List<PastSplit> splits) {
    return halves(replica, splits).stream().filter(half -> half.isOf(replica.node)).toList();
  }

  /**
   * Returns the skipped halves of these committed splits within the replica's range. A replica that
   * was created after a split has never covered the other half.
   */
  public static List<SkippedArc> halves(Replica replica, List<PastSplit> splits) {
    return splits.stream()
        .filter(split -> split.index() > replica.applied())
        .filter(split -> isPart(replica.range(), split.half().arc()))
        .map(split ->
            new SkippedArc(
                split.numberOfHalf(replica.arc),
                ArcMeta.awaitingSnapshot(split.half(), split.term())))
        .toList();
  }

  public Arc range() {
    return meta.configuration().arc();
  }

  /** Whether this node is a member, and has not been removed since. */
  public boolean isOf(ReplicationContext node) {
    Configuration members = meta.configuration();
    return members.includes(node.self())
        && node.removedReplicas.unknownTo(arc, members.generation()).isEmpty();
  }

  /** Whether a split can have taken these ids from a replica, which keeps its first id. */
  private static boolean isPart(Arc range, Arc half) {
    return range.covers(half) && range.canSplit(half.from());
  }

  /**
   * Adds to a batch that ends replicas: it stores their successors, and removes the records that no
   * successor covers. Returns the successors as they are stored.
   */
  public static List<SkippedArc> succeed(
      List<Replica> ended,
      List<SkippedArc> successors,
      ReplicationContext node,
      ArcStorage.Batch batch) {
    ended.forEach(replica -> removeUncovered(List.of(replica.range()), successors, node, batch));
    return store(ended, successors, node, batch);
  }

  /** Does the same for a replica that continues with a range, after it has missed splits. */
  public static List<SkippedArc> narrow(
      Replica replica, Arc kept, List<PastSplit> splits, ArcStorage.Batch batch) {
    List<SkippedArc> successors = of(replica, splits);
    removeUncovered(replica.range().without(kept), successors, replica.node, batch);
    return store(List.of(replica), successors, replica.node, batch);
  }

  private static void removeUncovered(
      List<Arc> ranges,
      List<SkippedArc> successors,
      ReplicationContext node,
      ArcStorage.Batch batch) {
    List<Arc> rest = ranges;
    for (SkippedArc successor : successors) {
      rest = rest.stream().flatMap(part -> part.without(successor.range()).stream()).toList();
    }
    rest.forEach(part -> node.keyIndex.removeRecords(batch, part));
  }

  private static List<SkippedArc> store(
      List<Replica> ended,
      List<SkippedArc> successors,
      ReplicationContext node,
      ArcStorage.Batch batch) {
    List<SkippedArc> stored = new ArrayList<>();
    for (SkippedArc successor : successors) {
      ArcMeta meta = successor.meta.installing() ? successor.inherit(ended, batch) : successor.meta;
      batch.putMeta(successor.arc, Bytes.of(node.codec.encode(meta)));
      stored.add(new SkippedArc(successor.arc, meta));
    }
    return stored;
  }

  /** Also writes the unapplied rows, because a recovery treats the whole log as committed. */
  private ArcMeta inherit(List<Replica> ended, ArcStorage.Batch batch) {
    List<Replica> sources = ended.stream().filter(each -> each.range().overlaps(range())).toList();
    sources.forEach(source -> source.writeUnapplied(range(), batch));
    return ArcMeta.keepingRecords(
        meta.configuration(),
        meta.term(),
        sources.stream().mapToLong(source -> source.age().index()).max().orElse(0),
        sources.stream().map(Replica::marks).reduce(meta.marks(), ArcMarks::mergedWith),
        sources.stream().mapToLong(source -> source.clock.now()).min().orElse(0));
  }

  /** Starts the replica, which may campaign immediately. */
  public void begin(ReplicationContext node, boolean campaigns) {
    node.replicas.begin(arc, meta, campaigns);
  }
}
