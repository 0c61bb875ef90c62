package io.kringle.replication.protocol;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Objects;

/** Gives each replica access to the other replicas of its node. */
final class ReplicaRegistry implements ReplicationContext.Replicas {
  private final Replication replication;
  private final RaftGroups groups;

  ReplicaRegistry(Replication replication) {
    this.replication = replication;
    this.groups = replication.groups;
  }

  @Override
  public void begin(long arc, ArcMeta meta, boolean campaigns) {
    RaftGroup group = replication.adopt(arc, meta);
    if (campaigns) {
      group.election.campaignNow();
    } else {
      group.election.begin();
    }
  }

  @Override
  public boolean isFree(Arc arc, long but) {
    return groups.all().stream()
        .allMatch(group -> group.replica.arc == but || !group.replica.range().overlaps(arc));
  }

  @Override
  public boolean isAbandoned(Merging merging, long right, Id border) {
    RaftGroup left = groups.byArc().get(merging.with());
    return left != null
        ? left.replica.hasOutlived(merging.term())
        : replication
            .node
            .removedReplicas
            .find(merging.with())
            .map(RemovedReplica::merge)
            .filter(end -> end.filter(by -> by.canBeOf(merging.with(), right, border)).isEmpty())
            .isPresent();
  }

  @Override
  public void merge(PastMerge merge, Entry.CommitMerge entry) {
    replication.merges.apply(merge, entry);
  }

  @Override
  public void merged(PastMerge merge, long arc, List<PastSplit> splits) {
    replication.merges.learn(merge, arc, splits);
  }

  @Override
  public void forget(long arc) {
    groups.remove(arc);
  }

  @Override
  public boolean isGroupMember(Id id, long incarnation) {
    return groups.all().stream()
        .flatMap(group -> group.replica.configuration().members().stream())
        .anyMatch(each -> each.incarnation() == incarnation && each.id().equals(id));
  }

  @Override
  public void setAside(long arc, ArcStorage.Batch batch) {
    replication.subjects.setAside.add(
        Objects.requireNonNull(groups.byArc().get(arc)).replica, batch);
  }

  @Override
  public boolean isSettingAside(Arc range) {
    return replication.subjects.setAside.occupies(range);
  }

  @Override
  public boolean hasSetAside() {
    return !replication.subjects.setAside.ranges().isEmpty();
  }
}
