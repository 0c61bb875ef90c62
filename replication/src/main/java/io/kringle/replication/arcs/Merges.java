package io.kringle.replication.arcs;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Entry.CommitMerge;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.SkippedArc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Replaces the local replicas of two merged key ranges (arcs) with one, which takes over their
 * records in place. One batch does it all, so replicas never overlap or leave a gap.
 *
 * <p>Indexes continue after those of both logs, as each record stores the index of its last change.
 */
public final class Merges {
  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private final StaleReplicaCheck staleReplicas;

  /** The known successors of each stale replica, while some of its ids are unaccounted for. */
  private final Map<Long, List<SkippedArc>> known = new TreeMap<>();

  public Merges(
      ReplicationContext node, Map<Long, RaftGroup> groups, StaleReplicaCheck staleReplicas) {
    this.node = node;
    this.groups = groups;
    this.staleReplicas = staleReplicas;
  }

  /** Carries out a merge that the replica of the left arc has applied. */
  public void apply(PastMerge merge, CommitMerge entry) {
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

  /** Returns the replica of the right arc, if it is complete. */
  private Optional<Replica> right(CommitMerge entry) {
    RaftGroup right = groups.get(entry.right());
    if (right != null && right.replica.isAlive()) {
      // The merge was proposed only after all members had this entry.
      right.applier.applyKnown(entry.prepared(), entry.preparedTerm());
    }
    return Optional.ofNullable(right)
        .map(group -> group.replica)
        .filter(Replica::isAlive)
        .filter(replica -> !replica.isInstalling() && replica.applied() >= entry.prepared());
  }

  private static ArcMeta emptyMeta(PastMerge merge) {
    return ArcMeta.awaitingSnapshot(merge.whole(), merge.term());
  }

  private static ArcMeta whole(PastMerge merge, CommitMerge entry, Replica left, Replica right) {
    long index = Math.max(merge.index(), entry.prepared());
    long term = Math.max(merge.term(), entry.preparedTerm());
    return ArcMeta.startingAt(
        merge.whole(),
        term,
        index,
        left.marks().mergedWith(right.marks()),
        // With the later of both times, records might expire too soon.
        Math.min(left.clock.now(), right.clock.now()));
  }

  /**
   * Handles the news that {@code arc}, with these past splits, was merged. A replica of the left
   * arc that has the entry in its log applies it. Otherwise this node creates the merged arc
   * without a log, to receive a snapshot: it has made no promise there, as only the merge would
   * have added it.
   *
   * <p>After further splits and merges, a very stale replica may have ids outside the merged arc.
   * It ends only when all its ids are accounted for, as any arc that has them now may need this
   * node's vote. It is deleted only if the {@code histories} cover it: see {@link HistoryCheck}.
   */
  public void learn(
      PastMerge merge, long arc, List<PastSplit> splits, List<CommittedTerms> histories) {
    RaftGroup left = groups.get(merge.left());
    if (left != null && left.replica.isAlive()) {
      left.applier.applyKnown(merge.index(), merge.term());
    }
    if (!merge.whole().isValid()) {
      return;
    }
    List<RaftGroup> redundant = new ArrayList<>(ended(merge));
    redundant.removeIf(
        group -> !group.historyCheck.permitsDeletion(histories, merge.whole().generation()));
    known.keySet().retainAll(groups.keySet());
    RaftGroup late = groups.get(arc);
    if (late == null || !redundant.contains(late)) {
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
          redundant.stream()
              .filter(
                  group -> group.equals(late) || merge.whole().arc().covers(group.replica.range()))
              .toList();
      replace(merge, over, successors, false);
    }
  }

  /**
   * Returns the disjoint arcs that are known to cover ids of a stale replica. The arc that covers
   * an id has a higher generation than all its predecessors.
   */
  private List<SkippedArc> successors(Replica late, PastMerge merge, List<PastSplit> splits) {
    List<SkippedArc> all = new ArrayList<>(known.getOrDefault(late.arc, List.of()));
    all.add(new SkippedArc(merge.number(), emptyMeta(merge)));
    all.addAll(SkippedArc.halves(late, splits));
    all.sort(
        Comparator.comparingLong((SkippedArc each) -> each.meta().configuration().generation())
            .reversed());
    List<SkippedArc> latest = new ArrayList<>();
    all.stream()
        .filter(each -> latest.stream().noneMatch(one -> one.range().overlaps(each.range())))
        .forEach(latest::add);
    return latest;
  }

  /** Returns the local replicas that a merge ends. */
  private List<RaftGroup> ended(PastMerge merge) {
    return Stream.of(merge.left(), merge.right())
        .distinct()
        .flatMap(arc -> Stream.ofNullable(groups.get(arc)))
        .toList();
  }

  /** Ends the replicas, and starts those successors that include this node. */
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

    ArcStorage.Batch batch = node.storage.batch();
    for (RaftGroup group : over) {
      Replica replica = group.replica;
      long term = RecoveryFence.termWithin(merge.whole().generation(), replica.term());
      node.removedReplicas.add(
          replica.arc,
          Math.max(merge.term(), term),
          merge,
          replica.splits.all(),
          replica.history(),
          batch);
      replica.log.erase(batch);
    }
    List<Replica> ended = over.stream().map(group -> group.replica).toList();
    List<SkippedArc> stored = SkippedArc.succeed(ended, begun, node, batch);
    node.storage.commit(batch, result -> {});
    stored.forEach(each -> each.begin(node, leads && !each.meta().installing()));
  }
}
