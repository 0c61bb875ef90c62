package io.kringle.replication.internal.group;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.consensus.SkippedArc;
import io.kringle.replication.messages.ArcMeta;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.PastMerge;
import io.kringle.replication.messages.PastSplit;
import io.kringle.replication.messages.RecoveryFence;
import io.kringle.replication.messages.TombstoneWatermark;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the merge of two arcs does to the replicas of a member: both end, and one of the arc of both
 * begins, with the records of both as they lie there. It is all one batch, so that there is no
 * moment at which two replicas overlap, or an id has none.
 *
 * <p>Indexes go on behind those of both logs: each record knows the entry that changed it last.
 */
public final class Merges {
  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private final StaleReplicaCheck staleReplicas;

  /** What has ids of late replicas, by the replica's arc, as long as some are not accounted for. */
  private final Map<Long, List<SkippedArc>> known = new TreeMap<>();

  public Merges(
      ReplicationContext node, Map<Long, RaftGroup> groups, StaleReplicaCheck staleReplicas) {
    this.node = node;
    this.groups = groups;
    this.staleReplicas = staleReplicas;
  }

  /** The replica of the left arc has applied the merge. */
  public void apply(PastMerge merge, Entry.CommitMerge entry) {
    Replica left = Objects.requireNonNull(groups.get(merge.left())).replica;
    boolean leads = left.isLeader();
    if (leads) {
      node.world.report(
          left.event("arc-merged")
              .with("at", left.range().to())
              .with("whole", "%016x".formatted(merge.number())));
    }
    Optional<ArcMeta> whole = right(entry).map(right -> whole(merge, entry, left, right));
    ArcMeta meta = whole.orElseGet(() -> emptyMeta(merge));
    replace(merge, ended(merge), List.of(new SkippedArc(merge.number(), meta)), leads);
  }

  /** The replica of the right arc, if it has all that the arc had come to. */
  private Optional<Replica> right(Entry.CommitMerge entry) {
    @Nullable RaftGroup right = groups.get(entry.right());
    if (right != null && right.replica.isAlive()) {
      // The merge was decided when all members had this.
      right.applyKnown(entry.prepared(), entry.preparedTerm());
    }
    return Optional.ofNullable(right)
        .map(group -> group.replica)
        .filter(Replica::isAlive)
        .filter(replica -> !replica.isInstalling() && replica.applied() >= entry.prepared());
  }

  private static ArcMeta emptyMeta(PastMerge merge) {
    return ArcMeta.awaitingSnapshot(merge.whole(), merge.term());
  }

  private static ArcMeta whole(
      PastMerge merge, Entry.CommitMerge entry, Replica left, Replica right) {
    long index = Math.max(merge.index(), entry.prepared());
    long term = Math.max(merge.term(), entry.preparedTerm());
    return ArcMeta.startingAt(
        merge.whole(),
        term,
        index,
        new TombstoneWatermark(
            Math.max(left.watermark().index(), right.watermark().index()),
            Math.max(left.watermark().version(), right.watermark().version())),
        // Records must not expire too soon; by the later time of both they might.
        Math.min(left.clock.now(), right.clock.now()));
  }

  /**
   * This node hears that two arcs were merged. With the decision in its log, a replica of the left
   * one applies it after all. Without, this node begins the arc of both without records, to be
   * filled: it has promised nothing there yet, for the merge is what would have taken it in.
   *
   * <p>A replica that is very late may have ids that the arc of both has not: there were splits,
   * and other merges. It ends when each of its ids is accounted for, as this node may be a member
   * of any arc that has them now, and its word may be needed there.
   *
   * @param arc one of the two
   * @param splits which that had been through: this node may have missed these as well
   */
  public void learn(PastMerge merge, long arc, List<PastSplit> splits) {
    @Nullable RaftGroup left = groups.get(merge.left());
    if (left != null && left.replica.isAlive()) {
      left.applyKnown(merge.index(), merge.term());
    }
    known.keySet().retainAll(groups.keySet());
    @Nullable RaftGroup late = groups.get(arc);
    if (late == null || !merge.whole().isValid()) {
      return;
    }
    List<SkippedArc> successors = successors(late.replica, merge, splits);
    Optional<Id> gap =
        late.replica.range().firstOutside(successors.stream().map(SkippedArc::range).toList());
    if (gap.isPresent()) {
      known.put(arc, successors);
      staleReplicas.findArcOf(gap.get(), late);
    } else {
      List<RaftGroup> over =
          ended(merge).stream()
              .filter(
                  group -> group.equals(late) || merge.whole().arc().covers(group.replica.range()))
              .toList();
      replace(merge, over, successors, false);
    }
  }

  /**
   * The arcs that are known to have ids of a late replica. None overlaps another: what has an id
   * has a higher generation than all that had it before.
   */
  private List<SkippedArc> successors(Replica late, PastMerge merge, List<PastSplit> splits) {
    List<SkippedArc> all = new ArrayList<>(known.getOrDefault(late.arc, List.of()));
    all.add(new SkippedArc(merge.number(), emptyMeta(merge)));
    all.addAll(SkippedArc.halves(late, splits));
    all.sort(
        Comparator.comparing((SkippedArc each) -> each.meta().configuration().generation())
            .reversed());
    List<SkippedArc> latest = new ArrayList<>();
    all.stream()
        .filter(each -> latest.stream().noneMatch(one -> one.range().overlaps(each.range())))
        .forEach(latest::add);
    return latest;
  }

  /** The replicas that end by a merge, and have not yet. */
  private List<RaftGroup> ended(PastMerge merge) {
    return Stream.of(merge.left(), merge.right())
        .distinct()
        .flatMap(arc -> Optional.ofNullable(groups.get(arc)).stream())
        .toList();
  }

  /**
   * Ends the replicas, and begins what takes their place and is this node's to keep.
   *
   * @param leads whether this node stands for election there at once
   */
  private void replace(
      PastMerge merge, List<RaftGroup> over, List<SkippedArc> successors, boolean leads) {
    for (RaftGroup group : over) {
      group.retire();
      node.replicas.forget(group.replica.arc);
    }
    List<SkippedArc> begun =
        successors.stream()
            .filter(each -> each.isOf(node) && !groups.containsKey(each.arc()))
            .filter(each -> node.replicas.isFree(each.range(), each.arc()))
            .toList();
    boolean keepsRecords = begun.stream().anyMatch(each -> !each.meta().installing());
    ArcStorage.Batch batch = node.storage.batch();
    for (RaftGroup group : over) {
      Replica replica = group.replica;
      long term = RecoveryFence.termWithin(merge.whole().generation(), replica.term());
      node.removedReplicas.add(
          replica.arc, Math.max(merge.term(), term), merge, replica.splits.all(), batch);
      replica.log.erase(batch);
      if (!keepsRecords) {
        batch.removeRecords(replica.range());
      }
    }
    begun.forEach(each -> each.store(node, batch));
    node.storage.commit(batch, result -> {});
    begun.forEach(each -> each.begin(node, leads && keepsRecords));
  }
}
