package io.kringle.replication.internal.consensus;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.ring.Peer;
import io.kringle.ring.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * One term of office: how the leader of an arc replicates its log in one term, and commits it. Made
 * when it is elected, dropped when it steps down. It serves no client: the duties of a leader are
 * other classes, which use this one.
 *
 * <p>Invariant: nothing is served before this term's first entry is committed, and with it all
 * before it.
 */
public final class Leadership {
  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration LAZY_SEND_DELAY = Duration.ofMillis(5);
  private static final long PROBE_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long SPACE_POLL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Timer NONE = () -> {};

  private final Replica replica;
  private final ReplicationContext node;
  private final RoleTransitions roles;
  private final LogApplier applier;
  private final RecordConsistency consistency;
  private final ReadQueue reads = new ReadQueue();
  private final Quorum members;
  private final LeaderLease lease;
  private final Replicator replicator;
  private final LeadershipTransfer transfer;
  private final Placement placement;

  /** Index of this term's first entry. */
  private long ownStart;

  private long ownTerm;

  /** Since when it has been settled; meaningless before. */
  private long settledAt;

  /** Since when there has been work without progress; meaningless while there is none. */
  private long busySince;

  private boolean busy;

  /** A committed change is not on this node's disk yet: {@link ChangeRollback} needs it there. */
  private boolean recording;

  private boolean over;
  private Timer tick = NONE;
  private Timer lazyTimer = NONE;

  /** Decides which nodes are to be members, and which of them is to lead. */
  public interface Placement {
    /** Takes the next step, if there is one to take and none under way. */
    void step();

    /** Whether it waits for an answer before it takes the next step. */
    boolean isWaiting();

    /**
     * Takes back a change of voters that is under way, by another one.
     *
     * @return whether there is a way back: see {@link ChangeRollback}
     */
    boolean tryRollBack();

    public void end();
  }

  /**
   * A term that has not begun.
   *
   * @param transfers made for members that are behind the log
   * @param placement made for this term
   */
  public Leadership(
      Replica replica,
      RoleTransitions roles,
      LogApplier applier,
      RecordConsistency consistency,
      Function<MemberProgress, SnapshotTransfer> transfers,
      Function<Leadership, Placement> placement) {
    this.replica = replica;
    this.node = replica.node;
    this.roles = roles;
    this.applier = applier;
    this.consistency = consistency;
    this.members = new Quorum(replica);
    this.lease = new LeaderLease(replica, members, reads);
    this.replicator = new Replicator(replica, applier, reads, lease, transfers);
    this.transfer = new LeadershipTransfer(replica, members, lease);
    this.placement = placement.apply(this);
  }

  public void begin() {
    ownStart = replica.log.last() + 1;
    ownTerm = replica.term();
    members.followConfiguration();
    replica.append(new Entry.Noop(replica.term()));
  }

  public Quorum members() {
    return members;
  }

  /** Questions that wait for this leader to be confirmed. */
  public ReadQueue reads() {
    return reads;
  }

  public LeadershipTransfer transfer() {
    return transfer;
  }

  public LeaderLease lease() {
    return lease;
  }

  /** Whether the records are as of everything that any leader has ever committed up to now. */
  public boolean isCurrent() {
    return !over && replica.applied() >= Math.max(replica.commit(), ownStart);
  }

  /** Index of the first entry of this term: with it all before it is committed. */
  public long ownStart() {
    return ownStart;
  }

  /** A member has lost something of what it had: nothing is known of its log any more. */
  public void forget(Peer member) {
    members.progress(member).ifPresent(progress -> progress.forget(replica.log.last()));
  }

  /** Whether this leader may add entries of its own making. */
  public boolean mayPropose() {
    return !over
        && isSettled()
        && !transfer.isInFlight()
        && !isMerging()
        && members.mayReachMajority();
  }

  /** Whether the arc is about to be merged with another, so that its records have to stay. */
  public boolean isMerging() {
    return replica.configuration().merging().isPresent();
  }

  /** Asks the members with full disks whether they have room again. */
  public void pollSpace() {
    for (MemberProgress progress : members.others()) {
      if (!progress.hasSpace && node.world.now() - progress.sentAt >= SPACE_POLL_NANOS) {
        replicator.sendEmpty(progress);
      }
    }
  }

  // Commitment.

  public boolean isSettled() {
    return replica.applied() >= ownStart;
  }

  /** For how long it has been settled, as it is. */
  public Duration settledFor() {
    return Duration.ofNanos(node.world.now() - settledAt);
  }

  /**
   * Commits what a majority has (Raft, section 5.4.2: only by an entry of the own term), and serves
   * reads.
   */
  public void advance() {
    long candidate = members.agreed(progress -> progress.match, replica.log.durable());
    if (candidate > replica.commit() && replica.log.termAt(candidate) == replica.term()) {
      boolean settled = isSettled();
      busySince = node.world.now();
      members.reached(candidate);
      applier.commitTo(candidate);
      scheduleLazySend();
      if (!over && !settled && isSettled()) {
        settledAt = node.world.now();
        node.world.report(
            replica
                .event("arc-led")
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
      lease.onReply();
      long confirmed = members.agreed(progress -> progress.ackedRound, reads.round());
      reads.serve(confirmed, replica.applied());
    }
  }

  private void scheduleLazySend() {
    if (!over && lazyTimer == NONE) {
      lazyTimer = node.world.after(LAZY_SEND_DELAY, this::sendPending);
    }
  }

  /** Tells the members what they have not heard yet: entries, and what is committed. */
  private void sendPending() {
    lazyTimer = NONE;
    for (MemberProgress progress : members.others()) {
      replicator.sendEntries(progress);
      if (progress.sentCommit < replica.commit()) {
        replicator.sendEmpty(progress);
      }
    }
  }

  /** Tells all members at once what is committed. */
  public void broadcastCommit() {
    members.others().forEach(replicator::sendEmpty);
  }

  /**
   * Asks a member for a sign of life, unless the leader sent it something just now: its answer may
   * be what makes the leader ask again.
   */
  public void probe(Peer member) {
    progress(member)
        .filter(progress -> node.world.now() - progress.sentAt >= PROBE_INTERVAL_NANOS)
        .ifPresent(replicator::sendEmpty);
  }

  /** Asks every member for an answer to a new question; the number of that round. */
  public long startRound() {
    replica.touch();
    return reads.wantRound();
  }

  public boolean hasReplied(Peer member, long round) {
    return progress(member).filter(progress -> progress.ackedRound >= round).isPresent();
  }

  /** Shows {@code from} that its leader lives. */
  public void sendHeartbeat(Peer from) {
    progress(from).ifPresent(replicator::sendEmpty);
  }

  // Members.

  public Optional<MemberProgress> progress(Peer peer) {
    return members.progress(peer);
  }

  public void appended(Peer from, LogMessage.AppendReply reply) {
    if (reply.term() == replica.term() && reply.index() <= replica.log.last()) {
      progress(from).ifPresent(progress -> appended(progress, reply));
    }
  }

  private void appended(MemberProgress progress, LogMessage.AppendReply reply) {
    replicator.onAppendReply(progress, reply);
    proceed(progress);
  }

  public void received(Peer from, SnapshotMessage.SnapshotStatus reply) {
    if (reply.term() == replica.term()) {
      progress(from)
          .ifPresent(
              progress -> {
                replicator.received(progress, reply);
                proceed(progress);
              });
    }
  }

  private void proceed(MemberProgress progress) {
    advance();
    if (!over && replica.isAlive()) {
      if (replica.configuration().learns(progress.peer) || placement.isWaiting()) {
        reconcile();
      }
      replica.touch();
    }
  }

  /** Proposes a change of members or of range; the caller has made sure that none is under way. */
  public void change(Entry entry) {
    replica.append(entry);
    members.followConfiguration();
    lease.membersChanged();
  }

  /**
   * A change is committed: tells the removed members. The next change may follow once this node has
   * recorded the commit.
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
      FormerMembers.notifyRemoved(replica, peer, before.generation());
    }
    recording = true;
    replica.whenSaved(this::recorded);
  }

  private void recorded() {
    recording = false;
    reconcile();
  }

  /**
   * Makes the voters of before a change the voters again, after they have elected this node for
   * that.
   */
  public void rollBack() {
    placement.tryRollBack();
  }

  /** Compares the group with the ring, and takes the next step towards it. */
  public void reconcile() {
    if (!over && isSettled() && !recording && !transfer.isInFlight() && node.ring.isActive()) {
      placement.step();
    }
  }

  /** Whether the arc does without {@code member} while that is away. */
  public boolean canSpare(Peer member) {
    return isSettled() && members.canSpare(member);
  }

  /** A member is back from an absence: it is brought up to date, out of the log if that reaches. */
  public void returned(Peer member) {
    progress(member)
        .ifPresent(
            progress -> {
              progress.catchingUp = progress.match > 0;
              replicator.probe(progress);
              replica.touch();
            });
  }

  /** Hands over to {@code peer}. */
  public void transferTo(Peer peer) {
    transfer.begin(peer);
  }

  /** The log after this index is needed by members that are being filled. */
  public long needed(long inherited) {
    return members.needed(inherited);
  }

  // Time.

  public void turnEnded() {
    if (reads.startRound()) {
      lease.roundBegun();
    }
    replicate();
    transfer.advance();
    boolean working = isWorking();
    if (working && !busy) {
      busySince = node.world.now();
    }
    busy = working;
    if (tick == NONE && (working || isOutstanding())) {
      tick = node.world.after(TICK, this::ticked);
    }
    if (reads.isWaiting()) {
      advance();
    }
  }

  private void replicate() {
    boolean mayWait = !transfer.isInFlight() && members.isPromptMajority();
    for (MemberProgress progress : members.others()) {
      if (mayWait && replicator.mayWait(progress)) {
        scheduleLazySend();
      } else {
        replicator.sendEntries(progress);
      }
    }
  }

  private boolean isWorking() {
    return replica.commit() < replica.log.last() || reads.isWaiting() || transfer.isInFlight();
  }

  private boolean isOutstanding() {
    for (MemberProgress progress : members.others()) {
      if (replicator.isOutstanding(progress)) {
        return true;
      }
    }
    return false;
  }

  private void ticked() {
    tick = NONE;
    if (isWorking() && !hasActiveQuorum()) {
      if (!placement.tryRollBack()) {
        roles.follow(replica.term(), Optional.empty());
        return;
      }
      busySince = node.world.now();
    }
    members.others().forEach(replicator::retry);
    replica.touch();
  }

  /** Check-quorum (Ongaro 2014, section 6.2): callers that wait are better sent to another node. */
  private boolean hasActiveQuorum() {
    long timeout = node.config.quorumTimeout().toNanos();
    long now = node.world.now();
    return members.agree(progress -> now - Math.max(progress.heardAt, busySince) <= timeout);
  }

  /** The term is over. */
  public void end() {
    if (isSettled()) {
      node.world.report(replica.event("arc-lead-ended").with("term", ownTerm));
    }
    over = true;
    members.end();
    placement.end();
    transfer.end();
    tick.cancel();
    lazyTimer.cancel();
  }
}
