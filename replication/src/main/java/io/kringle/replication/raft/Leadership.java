package io.kringle.replication.raft;

import io.kringle.common.Timer;
import io.kringle.replication.Integrity;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Replicates and commits the log as the Raft leader, for one term. It is created at the election
 * and dropped at the step-down. Other classes serve clients on top of it.
 *
 * <p>Invariant: nothing is served before this term's first entry is committed.
 */
public final class Leadership {
  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration LAZY_SEND_DELAY = Duration.ofMillis(5);
  private static final Duration NOTICE_CHECK = Duration.ofSeconds(1);
  private static final long PROBE_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long SPACE_POLL_NANOS = Duration.ofSeconds(1).toNanos();

  public final ReadQueue reads;
  public final Quorum members;
  public final LeaderLease lease;
  public final LeadershipTransfer transfer;
  public final Confirmations confirmations;
  private final Replica replica;
  private final ReplicationContext node;
  private final RoleTransitions roles;
  private final LogApplier applier;
  private final RecordConsistency consistency;
  private final Replicator replicator;
  private final RoundHedge hedge;
  private final Placement placement;
  private final DoubtedFollowers doubted;
  private final Mandate mandate;

  /** Index of this term's first entry. */
  private long ownStart;

  private long ownTerm;

  /** When the first entry of this term was applied. */
  private long settledAt;

  /** Since when pending work has made no progress; valid only while {@code busy}. */
  private long busySince;

  private boolean areCommitsHeld;

  private boolean busy;

  /** Whether a committed change is not persisted here yet, as {@link ChangeRollback} requires. */
  private boolean recording;

  private boolean over;
  private boolean isGenerationBehind;
  private Timer tick = Timer.NONE;
  private Timer lazyTimer = Timer.NONE;
  private Timer noticeTimer = Timer.NONE;

  /** Chooses the members of the group, and its leader. */
  public interface Placement {
    /** Takes the next step, unless one is in flight. */
    void step();

    /** Whether the next step waits for a reply. */
    boolean isWaiting();

    /** Proposes a {@link ChangeRollback} of the pending change; returns whether one is possible. */
    boolean tryRollBack();

    public void end();
  }

  public Leadership(
      Replica replica,
      RoleTransitions roles,
      LogApplier applier,
      RecordConsistency consistency,
      Function<MemberProgress, SnapshotTransfer> transfers,
      Function<Leadership, Placement> placement,
      Mandate mandate) {
    this.mandate = mandate;
    this.replica = replica;
    this.reads = new ReadQueue(replica.node.callers::token);
    this.node = replica.node;
    this.roles = roles;
    this.applier = applier;
    this.consistency = consistency;
    this.members = new Quorum(replica);
    this.lease = new LeaderLease(replica, members, reads);
    this.replicator = new Replicator(replica, applier, reads, lease, transfers);
    this.transfer = new LeadershipTransfer(replica, members, lease);
    this.confirmations = new Confirmations(replica, members, reads);
    this.hedge = new RoundHedge(replica, members, reads);
    this.doubted =
        new DoubtedFollowers(replica, members, this::startRound, mandate == Mandate.UNANIMOUS);
    this.placement = placement.apply(this);
  }

  public void begin() {
    ownStart = replica.log.last() + 1;
    ownTerm = replica.term();
    members.followConfiguration();
    // A pending merge has frozen the records since a synced entry, so none of them is lost.
    boolean resumes = mandate == Mandate.UNANIMOUS && !isMerging();
    replica.append(resumes ? resumption(replica.generation()) : new Entry.Noop(replica.term()));
  }

  private Entry resumption(long above) {
    long last = replica.log.last();
    return new Entry.Resume(
        replica.term(),
        RecoveryFence.by(replica.arc, replica.configuration(), above, node.world.random())
            .resuming(replica.generation(), last, replica.log.termsUpTo(last)),
        node.world.wallClock());
  }

  /**
   * Starts a lineage above a generation, if that is possible now, because another history of the
   * arc has committed entries. Its replicas are then set aside and rebuilt.
   */
  public void resumeAbove(long generation) {
    if (mayPropose()
        && replica.configurations.latestIndex() <= replica.commit()
        && replica.canResume()
        && RecoveryFence.mayFollow(generation)) {
      change(resumption(generation));
    }
  }

  /**
   * Notes the generation of a replica that is no member. It can be higher than the group's if old
   * copies of disks have lost a change, and the replica then ignores the news of its removal.
   */
  public void heardFromFormerMember(long generation) {
    isGenerationBehind |= generation > replica.generation();
  }

  /** Returns whether a former member has had a higher generation since the last call. */
  public boolean pollGenerationBehind() {
    boolean result = isGenerationBehind;
    isGenerationBehind = false;
    return result;
  }

  /** Whether everything that any leader has committed so far is applied. */
  public boolean isCurrent() {
    return !over && replica.applied() >= Math.max(replica.commit(), ownStart);
  }

  /** Returns the index of this term's first entry. */
  public long ownStart() {
    return ownStart;
  }

  /** Resets the progress of a member that has lost writes, so that it is probed. */
  public void forget(Peer member) {
    progress(member).ifPresent(progress -> progress.forget(replica.log.last()));
    replica.touch();
  }

  /** Whether this leader may propose entries of its own. */
  public boolean mayPropose() {
    return !over
        && isSettled()
        && !transfer.isInFlight()
        && !isMerging()
        && members.mayReachMajority();
  }

  /** Whether a pending merge freezes the records. */
  public boolean isMerging() {
    return replica.configuration().merging().isPresent();
  }

  /** Polls the members that are out of space, under pressure or in doubt; news may be lost. */
  public void pollSpace() {
    for (MemberProgress progress : members.others()) {
      pace(progress);
      boolean isLimited =
          !progress.hasSpace
              || progress.pressure != WritePressure.NONE
              || progress.integrity != Integrity.INTACT;
      if (isLimited && node.world.now() - progress.sentAt >= SPACE_POLL_NANOS) {
        replicator.sendEmpty(progress);
      }
    }
  }

  private void pace(MemberProgress progress) {
    progress.isPaced = members.mayPace(progress) && !transfer.isInFlight();
    progress.catchingUp |= progress.isPaced && progress.match > 0;
  }

  // Commitment.

  public boolean isSettled() {
    return replica.applied() >= ownStart;
  }

  public Duration settledFor() {
    return Duration.ofNanos(node.world.now() - settledAt);
  }

  /** Commits what a majority has, by an entry of this term (Raft, section 5.4.2); serves reads. */
  public void advance() {
    long candidate = members.agreed(progress -> progress.match, replica.log.durable());
    if (candidate > replica.commit()
        && !areCommitsHeld
        && replica.log.termAt(candidate) == replica.term()) {
      boolean settled = isSettled();
      busySince = node.world.now();
      members.reached(candidate);
      applier.commitTo(candidate);
      scheduleLazySend();
      if (!over && !settled && isSettled()) {
        settledAt = node.world.now();
        node.world.report(
            replica
                .event("leader-elected")
                .with("from", replica.range().from())
                .with("to", replica.range().to())
                .with("term", replica.term())
                .with("members", replica.configuration().voters()));
        consistency.committed(replica.commit());
        reconcile();
        node.leadershipChanged();
      }
    }
    if (!over) {
      boolean isLeaseNew = lease.onReply();
      long confirmed = members.agreed(progress -> progress.ackedRound, reads.round());
      hedge.confirmed(confirmed);
      reads.serve(confirmed, replica.applied());
      if (isLeaseNew && lease.isHeld()) {
        reads.serveAll(replica.applied());
      }
    }
  }

  /** Stops or resumes the advance of the commit index. Entries are replicated either way. */
  public void holdCommits(boolean isHeld) {
    if (areCommitsHeld && !isHeld) {
      busySince = node.world.now();
      node.world.after(Duration.ZERO, this::commitHeld);
    }
    areCommitsHeld = isHeld;
  }

  private void commitHeld() {
    if (!over) {
      advance();
    }
  }

  private void scheduleLazySend() {
    if (!over && lazyTimer.equals(Timer.NONE)) {
      lazyTimer = node.world.after(LAZY_SEND_DELAY, this::sendPending);
    }
  }

  /** Sends each member the entries and the commit index that it lacks. */
  private void sendPending() {
    lazyTimer = Timer.NONE;
    for (int i = 0; i < members.others().size(); i++) {
      MemberProgress progress = members.others().get(i);
      replicator.sendEntries(progress);
      replicator.sendCommit(progress, transfer.isInFlight());
    }
    scheduleNoticeCheck();
  }

  private void scheduleNoticeCheck() {
    if (noticeTimer.equals(Timer.NONE)) {
      noticeTimer = node.world.after(NOTICE_CHECK, this::checkNotices);
    }
  }

  private void checkNotices() {
    noticeTimer = Timer.NONE;
    for (MemberProgress progress : members.others()) {
      if (replicator.confirmCommit(progress)) {
        scheduleNoticeCheck();
      }
    }
    replica.touch();
  }

  /** Sends the commit index to all members immediately. */
  public void broadcastCommit() {
    members.others().forEach(replicator::sendEmpty);
  }

  /** Probes a member, unless it was just sent something: its reply may trigger the next probe. */
  public void probe(Peer member) {
    progress(member)
        .filter(progress -> node.world.now() - progress.sentAt >= PROBE_INTERVAL_NANOS)
        .ifPresent(replicator::sendEmpty);
  }

  /** Requests a new round of replies from all members; returns its number. */
  public long startRound() {
    replica.touch();
    long round = reads.wantRound();
    reads.sendToAll(round);
    return round;
  }

  public boolean hasReplied(Peer member, long round) {
    return progress(member).filter(progress -> progress.ackedRound >= round).isPresent();
  }

  public void sendHeartbeat(Peer from) {
    progress(from).ifPresent(replicator::sendEmpty);
  }

  // Members.

  public Optional<MemberProgress> progress(Peer peer) {
    return members.progress(peer);
  }

  public void appended(Peer from, LogMessage.AppendReply reply) {
    MemberProgress progress = members.find(from);
    if (progress != null && reply.term() == replica.term() && reply.index() <= replica.log.last()) {
      doubted.onReply(progress, reply);
      if (progress.integrity == Integrity.DIVERGED) {
        progress.heard(node.world.now());
        resumeAbove(replica.generation());
        replica.touch();
      } else {
        replicator.onAppendReply(progress, reply);
        proceed(progress);
      }
    }
  }

  public void received(Peer from, SnapshotMessage.SnapshotStatus reply) {
    MemberProgress progress = members.find(from);
    if (progress != null && reply.term() == replica.term()) {
      doubted.onReply(progress, reply);
      replicator.received(progress, reply);
      proceed(progress);
    }
  }

  private void proceed(MemberProgress progress) {
    pace(progress);
    doubted.advance();
    advance();
    if (!over && replica.isAlive()) {
      if (replica.configuration().learns(progress.peer) || placement.isWaiting()) {
        reconcile();
      }
      replica.touch();
    }
  }

  /** Proposes a change of members or range. No other change may be in flight. */
  public void change(Entry entry) {
    replica.append(entry);
    members.followConfiguration();
    lease.membersChanged();
  }

  /**
   * Notifies the removed members of a committed change. The next change may follow once this node
   * has persisted the commit.
   */
  public void membersChanged(Configuration before) {
    Configuration now = replica.configurations.applied();
    if (!before.voters().equals(now.voters())) {
      // The transfers report on learners.
      node.world.report(
          replica
              .event("arc-members")
              .with("generation", now.generation())
              .with("members", now.voters()));
    }
    for (Peer peer : before.members()) {
      replica.notifyRemoved(peer, before.generation());
    }

    reconcileWhenSaved();
  }

  /** Takes the next step once this node has persisted the commit of a change. */
  public void reconcileWhenSaved() {
    recording = true;
    replica.whenSaved(this::recorded);
  }

  private void recorded() {
    recording = false;
    reconcile();
  }

  /** Restores the previous voters, who have elected this node for that purpose. */
  public void rollBack() {
    placement.tryRollBack();
  }

  /** Compares the group with the ring, and takes the next step to match it. */
  public void reconcile() {
    if (!over && isSettled() && !recording && !transfer.isInFlight() && node.ring.isActive()) {
      placement.step();
    }
  }

  /** Whether the arc keeps an up-to-date majority without {@code member}. */
  public boolean canSpare(Peer member) {
    return isSettled() && members.canSpare(member);
  }

  /** Catches up a member that is back from an absence, from the log if possible. */
  public void returned(Peer member) {
    progress(member)
        .ifPresent(progress -> {
          progress.catchingUp = progress.match > 0;
          replicator.probe(progress);
          replica.touch();
        });
  }

  /** Returns the index after which members that are catching up need the log. */
  public long needed(long inherited) {
    return members.needed(inherited);
  }

  /**
   * Returns the lowest index from which a member could continue with the log; the maximum if none
   * can. A member with unknown progress may need all of it.
   */
  public long oldestMatch() {
    long base = replica.log.base();
    return members.others().stream()
        .filter(each -> each.snapshot.filter(SnapshotTransfer::isAccepted).isEmpty())
        .mapToLong(each -> each.match == 0 ? base : each.match)
        .filter(match -> match >= base)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  // Time.

  public void turnEnded() {
    if (!isLeaseImminent() && reads.startRound()) {
      lease.roundBegun();
      hedge.roundBegun();
    }
    replicate();
    transfer.advance();
    boolean working = isWorking();
    if (working && !busy) {
      busySince = node.world.now();
    }
    busy = working;
    if (tick.equals(Timer.NONE) && (working || isOutstanding())) {
      tick = node.world.after(TICK, this::ticked);
    }
    if (reads.isWaiting()) {
      advance();
    }
  }

  /** Whether the round in flight will bring a lease, which also serves the later reads. */
  private boolean isLeaseImminent() {
    return lease.isRequested() && hedge.endsWithin(lease.usableNanos) && !reads.isWantedFromAll();
  }

  private void replicate() {
    boolean mayWait = !transfer.isInFlight() && members.isPromptMajority();
    if (!mayWait || hedge.isLate()) {
      reads.sendToAll(reads.round());
    }
    for (int i = 0; i < members.others().size(); i++) {
      MemberProgress progress = members.others().get(i);
      if (mayWait && replicator.mayWait(progress)) {
        scheduleLazySend();
      } else {
        replicator.sendEntries(progress);
      }
      if (transfer.isInFlight()) {
        replicator.sendCommit(progress, true);
      }
    }
  }

  private boolean isWorking() {
    return replica.commit() < replica.log.last()
        || reads.isWaiting()
        || transfer.isInFlight()
        || !members.agree(progress -> progress.counts);
  }

  private boolean isOutstanding() {
    return members.others().stream().anyMatch(replicator::isOutstanding);
  }

  private void ticked() {
    tick = Timer.NONE;
    // The followers of a leader that holds its commits have nothing to answer.
    if (isWorking() && !areCommitsHeld && !hasActiveQuorum()) {
      if (!placement.tryRollBack()) {
        roles.follow(replica.term(), Optional.empty());
        return;
      }
      busySince = node.world.now();
    }
    members.others().forEach(replicator::retry);
    replica.touch();
  }

  /** CheckQuorum (Ongaro 2014, section 6.2): waiting callers should try another node. */
  private boolean hasActiveQuorum() {
    long timeout = ReplicationConfig.QUORUM_TIMEOUT.toNanos();
    long now = node.world.now();
    return members.agree(
        progress -> progress.counts && now - Math.max(progress.heardAt, busySince) <= timeout);
  }

  /** Steps down. */
  public void end() {
    if (isSettled()) {
      node.world.report(replica.event("leader-stepped-down").with("term", ownTerm));
    }
    over = true;
    members.end();
    placement.end();
    transfer.end();
    hedge.end();
    tick.cancel();
    lazyTimer.cancel();
    noticeTimer.cancel();
  }
}
