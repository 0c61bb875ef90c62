package io.kringle.replication.protocol;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Gives each replica access to the other replicas of its node. */
record ReplicaRegistry(Replication replication) implements ReplicationContext.Replicas {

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
    return !isSettingAside(arc)
        && replication.groups.all().stream()
            .allMatch(group -> group.replica.arc == but || !group.replica.range().overlaps(arc));
  }

  @Override
  public boolean isAbandoned(Merging merging, long right, Id border) {
    RaftGroup left = replication.groups.byArc().get(merging.with());
    if (left != null) {
      return left.replica.hasOutlived(merging.term());
    }
    Optional<RemovedReplica> ended = replication.node.removedReplicas.find(merging.with());
    return ended.isPresent()
        && ended.get().merge().filter(by -> by.canBeOf(merging.with(), right, border)).isEmpty();
  }

  @Override
  public void merge(PastMerge merge, Entry.CommitMerge entry) {
    replication.merges.apply(merge, entry);
  }

  @Override
  public void resume(long arc, Entry.Resume entry) {
    replication.recoveries.resume(
        Objects.requireNonNull(replication.groups.byArc().get(arc)), entry);
  }

  @Override
  public void merged(
      PastMerge merge, long arc, List<PastSplit> splits, List<CommittedTerms> histories) {
    replication.merges.learn(merge, arc, splits, histories);
  }

  @Override
  public void forget(long arc) {
    replication.groups.remove(arc);
  }

  @Override
  public boolean isGroupMember(Id id, long incarnation) {
    return replication.groups.all().stream()
        .flatMap(group -> group.replica.configuration().members().stream())
        .anyMatch(each -> each.incarnation() == incarnation && each.id().equals(id));
  }

  @Override
  public void setAside(long arc, ArcStorage.Batch batch) {
    replication
        .subjects
        .setAside()
        .add(Objects.requireNonNull(replication.groups.byArc().get(arc)).replica, batch);
  }

  @Override
  public boolean isSettingAside(Arc range) {
    return replication.subjects.setAside().occupies(range);
  }

  @Override
  public boolean hasSetAside() {
    return !replication.subjects.setAside().list().isEmpty();
  }
}
