package io.kringle.replication.raft;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Disk;
import io.kringle.replication.protocol.FakeRing;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One replica without any other node, for tests of a single part of its group. The part that is
 * tested is set as the field of its type, and hears of the disk, of applied entries and of terms as
 * in a real group; the other parts are absent.
 */
public final class ReplicaFixture
    implements RoleTransitions,
        Replica.StorageListener,
        LogApplier.Listener,
        ReplicationContext.Replicas {
  public static final long ARC = 7;

  public final ManualWorld world = new ManualWorld();
  public final Codec codec = Cluster.codec();
  public final Disk disk = new Disk();
  public final FakeRing ring;
  public final ReplicationContext node;
  public final Replica replica;
  public final LogApplier applier;

  public Optional<Election> election = Optional.empty();
  public Optional<Follower> follower = Optional.empty();
  public Optional<Leadership> leadership = Optional.empty();

  /** One element for each time that this node was elected. */
  public final List<Mandate> elected = new ArrayList<>();

  /** A replica of the whole circle at the first of these voters, with all of them alive. */
  public ReplicaFixture(Peer... voters) {
    this(Arc.CIRCLE, List.of(voters), List.of());
  }

  /** A replica at the first of these voters, with all members alive. */
  public ReplicaFixture(Arc arc, List<Peer> voters, List<Peer> learners) {
    Configuration configuration =
        new Configuration(arc.from(), arc.to(), 1, voters, learners, Optional.empty());
    this.ring = new FakeRing(voters.get(0));
    this.node =
        new ReplicationContext(
            new RequestContext(
                world,
                codec,
                ring,
                new FakeRouting(world, codec, ring, id -> voters.get(0)),
                ReplicationConfig.DEFAULT),
            disk.open(world),
            this);
    this.replica =
        new Replica(node, ARC, ArcMeta.startingAt(configuration, 0, 0, ArcMarks.NONE, 0), this);
    this.applier = new LogApplier(replica, this);
    ring.see(configuration.members(), List.of());
  }

  /** One of 16 peers that stand at equal distances on the circle, in the order of their numbers. */
  public static Peer peer(int number) {
    return new Peer(
        Id.fromWords((long) number << (Long.SIZE - 4), 0, 0),
        new Endpoint("10.0.0.1", 1_000 + number),
        1);
  }

  /** Returns the entry that a leader makes of the first write of a key. */
  public static Entry.Rows entry(long term, Write write) {
    WriteOutcome outcome = new WriteOutcome.Written(1, true);
    StoredState state =
        StoredState.absent(ArcMarks.NONE).after(1, 0, new OpId(1, 1), 0, write, outcome);
    boolean hasValue = write.value().isPresent();
    RowChange row =
        new RowChange(
            Id.ofKey(write.key()),
            write.key(),
            RecordChecksum.close(Cluster.codec(), state),
            RowChange.NEW_VERSION | (hasValue ? RowChange.INDEXED : 0),
            0);
    return new Entry.Rows(term, 0, List.of(row), List.of(), Optional.empty(), hasValue, !hasValue);
  }

  /** The replica has entries of these terms after those that it had, all of them durable. */
  public void haveLog(long... terms) {
    for (long term : terms) {
      replica.append(new Entry.Noop(term));
    }
    save();
  }

  /** Lets the disk finish. */
  public void save() {
    world.run(Duration.ofMillis(2));
  }

  // As in a group.

  @Override
  public void follow(long term, Optional<Peer> leader) {
    if (term > replica.term()) {
      replica.enterTerm(term);
      follower.ifPresent(Follower::forgetTerm);
    }
    replica.follow(leader);
    election.ifPresent(Election::followed);
  }

  @Override
  public void beginTerm(long term) {
    replica.enterTerm(term);
    replica.voteFor(node.self());
    replica.follow(Optional.empty());
  }

  @Override
  public void lead(Mandate mandate) {
    replica.follow(Optional.of(node.self()));
    elected.add(mandate);
  }

  @Override
  public void sendHeartbeat(Peer member) {
    leadership.ifPresent(lead -> lead.sendHeartbeat(member));
  }

  @Override
  public void saved() {
    follower.ifPresent(Follower::saved);
    leadership.ifPresent(Leadership::advance);
  }

  @Override
  public void turnEnded() {
    leadership.ifPresent(Leadership::turnEnded);
  }

  @Override
  public void membersChanged(Configuration before) {
    leadership.ifPresent(lead -> lead.membersChanged(before));
  }

  @Override
  public void resumed(Entry.Resume entry) {}

  @Override
  public long needed(long inherited) {
    return leadership.map(lead -> lead.needed(inherited)).orElse(inherited);
  }

  @Override
  public long oldestMatch() {
    return leadership.map(Leadership::oldestMatch).orElse(Long.MAX_VALUE);
  }

  @Override
  public boolean isFree(Arc arc, long but) {
    return true;
  }

  @Override
  public boolean isGroupMember(Id id, long incarnation) {
    return replica.configurations.members().stream()
        .anyMatch(member -> member.id().equals(id) && member.incarnation() == incarnation);
  }

  @Override
  public void applied() {}

  @Override
  public void auditBegun(Entry.Audit audit) {}

  @Override
  public void split(long number, ArcMeta half) {}

  @Override
  public void begin(long arc, ArcMeta meta, boolean campaigns) {}

  @Override
  public void forget(long arc) {}

  @Override
  public boolean isAbandoned(Merging merging, long right, Id border) {
    return false;
  }

  @Override
  public void merged(long index, Entry.CommitMerge merge, Configuration before) {}

  @Override
  public void merge(PastMerge merge, Entry.CommitMerge entry) {}

  @Override
  public void resume(long arc, Entry.Resume entry) {}

  @Override
  public void merged(
      PastMerge merge, long arc, List<PastSplit> splits, List<CommittedTerms> histories) {}

  @Override
  public void failed() {
    throw new IllegalStateException("the disk has failed");
  }

  @Override
  public void damaged(Arc part) {
    throw new IllegalStateException(part + " is damaged");
  }

  @Override
  public void removed() {
    throw new IllegalStateException("the replica was removed");
  }

  @Override
  public void setAside(long arc, ArcStorage.Batch batch) {}

  @Override
  public boolean isSettingAside(Arc range) {
    return false;
  }

  @Override
  public boolean hasSetAside() {
    return false;
  }
}
