package io.kringle.replication.arcs;

import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.MembershipChanger;
import io.kringle.replication.arcs.transfer.Audit;
import io.kringle.replication.arcs.transfer.Repair;
import io.kringle.replication.arcs.transfer.SnapshotReceiver;
import io.kringle.replication.arcs.transfer.SnapshotSender;
import io.kringle.replication.arcs.transfer.SnapshotTransfers;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.MemberMessage.StaleCheck;
import io.kringle.replication.messages.RepairMessage.AuditReport;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.raft.Election;
import io.kringle.replication.raft.Follower;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.LogApplier;
import io.kringle.replication.raft.Mandate;
import io.kringle.replication.raft.MessageDispatcher;
import io.kringle.replication.raft.RecordConsistency;
import io.kringle.replication.raft.Reinstatement;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.RoleTransitions;
import io.kringle.replication.raft.SkippedArc;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * The Raft server of one key range (arc) on this node (Ongaro, Ousterhout 2014). It connects the
 * state ({@link Replica}), the roles ({@link Follower}, {@link Election}, {@link Leadership}), the
 * {@link LogApplier} and the {@link ArcLeader}, and switches between the roles.
 *
 * <p>Invariant: nothing is promised to another node before it is durable.
 */
public final class RaftGroup implements RoleTransitions {
  private static final Logger LOG = Logs.get(RaftGroup.class);

  /** Registers the replicas that a Raft group creates. */
  public interface Adoption {
    /** Registers a replica whose metadata is stored, or about to be. */
    RaftGroup adopt(long arc, ArcMeta meta);
  }

  public final Replica replica;
  public final Election election;
  public final RecordConsistency consistency;
  public final Availability availability;
  final RecordTally tally;
  final HistoryCheck historyCheck = new HistoryCheck(this);
  public final MessageDispatcher inbox = new MessageDispatcher();
  public final AbsenceNotices absenceNotices;
  private final ReplicationContext node;
  private final SnapshotTransfers transfers;
  final Subjects subjects;
  final LogApplier applier;
  private final Repair repair;
  private final Audit audit;
  final Follower follower;
  final Reinstatement reinstatement;
  private final SnapshotReceiver receiver;

  /** Both are present while this node leads. */
  private Optional<Leadership> leading = Optional.empty();

  private Optional<ArcLeader> serving = Optional.empty();

  public RaftGroup(
      ReplicationContext node,
      SnapshotTransfers transfers,
      Subjects subjects,
      long arc,
      ArcMeta meta) {
    this.subjects = subjects;
    this.node = node;
    this.transfers = transfers;
    this.replica = new Replica(node, arc, meta, new StorageEvents());
    this.applier = new LogApplier(replica, new AppliedEvents());
    this.consistency = new RecordConsistency(replica);
    this.election = new Election(replica, this);
    this.repair = new Repair(replica, applier, consistency, election);
    this.audit = new Audit(replica, consistency, this::audited);
    this.reinstatement = new Reinstatement(replica);
    this.follower = new Follower(replica, this, applier, consistency);
    this.receiver =
        new SnapshotReceiver(
            replica,
            follower,
            applier,
            consistency,
            repair,
            () -> setAsideLostWrites(OptionalLong.empty()));
    this.availability = new Availability(this);
    this.tally = new RecordTally(node.world, new Prefetch(node.storage), node.storage::count);
    this.absenceNotices = new AbsenceNotices(this);
    listen();
  }

  private void listen() {
    election.listen(inbox);
    follower.listen(inbox);
    reinstatement.listen(inbox);
    receiver.listen(inbox);
    repair.listen(inbox);
    absenceNotices.listen(inbox);
    inbox.on(LogMessage.AppendReply.class, this::onReply);
    inbox.on(SnapshotMessage.SnapshotStatus.class, this::onReply);
    inbox.on(AuditReport.class, this::audited);
    inbox.on(StaleCheck.class, this::checked);
    inbox.on(MemberMessage.Removed.class, (from, removed) -> removed(removed));
    inbox.on(
        MemberMessage.Leave.class, (from, leave) -> node.leavingPeers.add(from, node.world.now()));
  }

  public void recover() {
    replica.recover();
    consistency.lost();
    election.restarted();
  }

  /** Starts to repair the gaps that a corrupt table has left, before the replica serves. */
  public void repairUnreadable() {
    repair.beginUnreadable();
  }

  /** Gives up any role, because the node has learned that its disk has lost writes. */
  void lostWrites() {
    reinstatement.cancel();
    if (replica.isAlive()) {
      follow(replica.term(), Optional.empty());
    }
  }

  /** Stops serving, but keeps the data, because a later lineage of the arc exists. */
  void superseded() {
    replica.diverged();
    follow(replica.term(), Optional.empty());
  }

  /** Returns the leadership, while this node leads. */
  public Optional<Leadership> leadership() {
    return leading;
  }

  /** Returns the leader that serves requests, while this node leads. */
  public Optional<ArcLeader> leader() {
    return serving;
  }

  // Messages.

  private void onReply(Peer from, LogMessage.AppendReply reply) {
    observeTerm(reply);
    if (leading.isPresent()) {
      leading.get().appended(from, reply);
    }
  }

  private void onReply(Peer from, SnapshotMessage.SnapshotStatus reply) {
    observeTerm(reply);
    leadership().ifPresent(lead -> lead.received(from, reply));
  }

  private void observeTerm(ReplicationMessage reply) {
    if (reply.term() > replica.term()) {
      follow(reply.term(), Optional.empty());
    }
  }

  private void audited(Peer from, AuditReport report) {
    leader().ifPresent(leader -> leader.audited(from, report));
  }

  private void checked(Peer from, StaleCheck check) {
    replica.notifyRemoved(from, check.generation());
    if (!replica.configuration().includes(from)) {
      leading.ifPresent(lead -> lead.heardFromFormerMember(check.generation()));
    }
  }

  private void removed(MemberMessage.Removed removed) {
    if (removed.generation() >= replica.generation()) {
      removed
          .merge()
          .ifPresentOrElse(
              merge ->
                  node.replicas.merged(merge, replica.arc, removed.splits(), removed.histories()),
              () -> leave(removed.splits(), removed.generation(), removed.histories()));
    }
  }

  // Roles.

  @Override
  public void follow(long raftTerm, Optional<Peer> leader) {
    if (raftTerm > replica.term()) {
      replica.enterTerm(raftTerm);
      follower.forgetTerm();
    }
    boolean another = !replica.leader().equals(leader);
    replica.follow(leader);
    endTerm();
    election.followed();
    if (another) {
      leader.ifPresent(absenceNotices::informLeader);
    }
  }

  @Override
  public void beginTerm(long term) {
    replica.enterTerm(term);
    replica.voteFor(node.self());
    replica.follow(Optional.empty());
    follower.forgetTerm();
  }

  @Override
  public void lead(Mandate mandate) {
    replica.follow(Optional.of(node.self()));
    for (long index = replica.commit() + 1; index <= replica.log.last(); index++) {
      replica.clock.advanceTo(replica.log.entry(index).time());
    }
    node.counters.elections++;
    Leadership leadership =
        new Leadership(
            replica,
            this,
            applier,
            consistency,
            member -> new SnapshotSender(replica, applier, transfers, member),
            lead -> new MembershipChanger(replica, lead),
            mandate);
    ArcLeader leader = new ArcLeader(replica, leadership, audit, subjects.duties);
    leading = Optional.of(leadership);
    serving = Optional.of(leader);
    leadership.begin();
    reinstatement.expectAt(leadership.ownStart());
    leader.begin();
    if (mandate == Mandate.ROLLBACK) {
      leadership.rollBack();
    }
  }

  @Override
  public void sendHeartbeat(Peer member) {
    leadership().ifPresent(lead -> lead.sendHeartbeat(member));
  }

  private void endTerm() {
    Optional<Leadership> leadership = leading;
    Optional<ArcLeader> leader = serving;
    leading = Optional.empty();
    serving = Optional.empty();
    leadership.ifPresent(Leadership::end);
    leader.ifPresent(ArcLeader::end);
  }

  // Events.

  /** Releases log entries and obsolete rows early if space is low. */
  void reclaimSpace() {
    applier.trimLog(leadership().map(lead -> lead.members));
    leader().ifPresent(ArcLeader::reclaimSpace);
  }

  private final class StorageEvents implements Replica.StorageListener {
    @Override
    public void saved() {
      follower.saved();
      leadership().ifPresent(Leadership::advance);
    }

    @Override
    public void turnEnded() {
      leadership().ifPresent(Leadership::turnEnded);
    }

    /** The last message of a broken replica says that it does not lead. */
    @Override
    public void failed() {
      boolean led = replica.isLeader();
      quit();
      if (led) {
        election.announceNotLeading();
      }
    }

    @Override
    public void damaged(Arc part) {
      repair.begin(part);
    }
  }

  private final class AppliedEvents implements LogApplier.Listener {
    @Override
    public void applied() {
      reinstatement.applied();
      if (serving.isPresent()) {
        serving.get().applied();
      }
    }

    @Override
    public void auditBegun(Entry.Audit entry) {
      audit.begin(entry);
    }

    @Override
    public void membersChanged(Configuration before) {
      leadership().ifPresent(lead -> lead.membersChanged(before));
    }

    @Override
    public void removed() {
      destroy(List.of(), replica.configurations.applied().generation());
    }

    @Override
    public void split(long number, ArcMeta half) {
      if (replica.isLeader()) {
        node.world.report(
            replica
                .event("arc-split")
                .with("at", half.configuration().arc().from())
                .with("other", "%016x".formatted(number)));
        leadership().ifPresent(Leadership::broadcastCommit);
        // The other half has its own election, which another member may win.
        node.world.after(Duration.ZERO, node::leadershipChanged);
        leadership().ifPresent(Leadership::reconcileWhenSaved);
      }
      node.replicas.begin(number, half, replica.isLeader());
    }

    @Override
    public void merged(long index, Entry.CommitMerge entry, Configuration before) {
      leadership().ifPresent(Leadership::broadcastCommit);
      node.replicas.merge(PastMerge.by(replica.arc, index, entry, before), entry);
    }

    @Override
    public void resumed(Entry.Resume entry) {
      leadership().ifPresent(Leadership::broadcastCommit);
      node.replicas.resume(replica.arc, entry);
    }

    @Override
    public long needed(long inherited) {
      return leading.isPresent() ? leading.get().needed(inherited) : inherited;
    }

    @Override
    public long oldestMatch() {
      if (leading.isPresent()) {
        return leading.get().oldestMatch();
      }
      // A follower may lead when an absent member returns, and does not know how much that has.
      return replica.configuration().voters().stream().allMatch(node::isPresent)
          ? Long.MAX_VALUE
          : replica.log.base();
    }
  }

  // Removal.

  /**
   * Steps down and applies the log, which an operator has declared committed, and returns whether
   * that has left this replica in place. An uncommitted merge is dropped, because the other arc may
   * have been recovered already, and so is a resumption, which the recovery replaces. No data
   * follows either.
   */
  boolean applyAll() {
    follow(replica.term(), Optional.empty());
    if (!replica.hasAllRecords()) {
      repair.abandon();
      applier.applyCommitted();
    }
    long last = replica.commit();
    while (last < replica.log.last() && !replica.log.entry(last + 1).endsLog()) {
      last++;
    }
    applier.commitTo(last);
    return replica.isAlive() && replica.applied() >= last;
  }

  /** Splits after {@link #applyAll}, without the other members, and returns whether it did. */
  boolean splitAlone(Id at) {
    if (replica.log.last() > replica.commit()) {
      replica.truncateFrom(replica.commit() + 1);
    }
    replica.append(new Entry.Split(replica.term(), at));
    return applyAll();
  }

  /** Stops taking part, but leaves the records for another replica of the arc. */
  void retire() {
    replica.retire();
    quit();
  }

  private void quit() {
    replica.follow(Optional.empty());
    repair.end();
    audit.end();
    election.stop();
    endTerm();
  }

  /** Removes a replica whose group has continued without it, with this history. */
  void leave(List<PastSplit> passed, long generation, List<CommittedTerms> histories) {
    if (historyCheck.permitsDeletion(histories, generation)) {
      discard(passed, generation);
    }
  }

  /** Like {@link #setAside}, for a replica that may have writes which the others have lost. */
  void setAsideLostWrites(OptionalLong generation) {
    LOG.warn(
        "Setting aside the local replica of {}: it may have writes that the other replicas have"
            + " lost. 'kringle status' says how to get its data",
        this);
    // The node forgets its promises, and the arcs that now cover the range may need its vote.
    node.doubts.cast(replica.range());
    setAside(generation);
  }

  /**
   * Removes the replica, except for skipped halves that include this node.
   *
   * @param generation of a committed configuration that excludes this node
   */
  void discard(List<PastSplit> passed, long generation) {
    applier.applyKnown(passed);
    if (!replica.isRetired()) {
      destroy(passed, generation);
    }
  }

  /**
   * Removes the replica, and keeps its data, which may be the only copy.
   *
   * @param generation of a committed configuration that excludes this node; empty if the node is
   *     still a member, and gets a new replica
   */
  void setAside(OptionalLong generation) {
    retire();
    ArcStorage.Batch batch = node.storage.batch();
    node.replicas.setAside(replica.arc, batch);
    node.unreadable.clear(replica.range(), batch);
    if (generation.isPresent()) {
      addTombstone(generation.getAsLong(), Optional.empty(), batch);
    } else {
      batch.removeMeta(replica.arc);
    }
    erase(batch);
  }

  private void destroy(List<PastSplit> passed, long generation) {
    retire();
    ArcStorage.Batch batch = node.storage.batch();
    addTombstone(generation, replica.history(), batch);
    List<SkippedArc> missed =
        SkippedArc.succeed(List.of(replica), SkippedArc.of(replica, passed), node, batch);
    erase(batch);
    missed.forEach(half -> half.begin(node, false));
  }

  private void addTombstone(
      long generation, Optional<CommittedTerms> history, ArcStorage.Batch batch) {
    node.world.report(replica.event("replica-removed").with("generation", generation));
    node.removedReplicas.add(replica.arc, replica.term(), generation, history, batch);
  }

  /** Commits the batch that ends the replica, with the removal of its log. */
  private void erase(ArcStorage.Batch batch) {
    replica.log.erase(batch);
    node.storage.commit(batch, result -> {});
    node.replicas.forget(replica.arc);
  }

  public void checkInvariants() {
    replica.checkInvariants();
    if (replica.isLeader() != leading.isPresent()) {
      throw new IllegalStateException(
          this
              + " has inconsistent state: a replica must hold leader state if and only if it is the"
              + " Raft leader");
    }
  }

  /**
   * Whether the replica has records, or an unapplied entry that may write one. The entries that a
   * leader appends by itself do not count, so the result for an unused arc is stable.
   */
  public boolean holdsData() {
    return replica.hasRows() || leader().filter(leader -> !leader.overlay.isEmpty()).isPresent();
  }

  @Override
  public String toString() {
    return replica.toString();
  }
}
