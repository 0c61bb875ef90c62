package io.kringle.replication.raft;

import io.kringle.common.Timer;
import io.kringle.replication.Integrity;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.ElectionMessage.Ping;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs Raft elections (Ongaro, Ousterhout 2014, section 5.2) with pre-vote (Ongaro 2014, section
 * 9.6). Leaders send no heartbeats. A follower abandons its leader when the ring finds it dead, or
 * when a caller or member cannot reach it and three pings go unanswered.
 *
 * <p>A voter that is bound by its leader's {@linkplain LeaseGrant lease} defers its reply to a
 * candidate until the lease ends, which saves a retry. It does not campaign earlier either.
 *
 * <p>A voter that has lost writes may approve of a log that lacks what it has acknowledged. So an
 * election needs enough intact voters, or else all voters: see {@link Mandate}.
 */
public final class Election {
  private static final long MIN_WAIT_MILLIS = 150;
  private static final long MAX_WAIT_MILLIS = 400;
  private static final int MAX_DOUBLINGS = 3;

  /**
   * The extra time for the election that a leadership transfer starts. The successor has often just
   * started, and is slow. A rival that won would hand over again, and stall the arc twice.
   */
  private static final long SUCCESSOR_WAIT_MILLIS = 1_000;

  private static final Duration PING_INTERVAL = Duration.ofMillis(300);
  private static final int PINGS = 3;

  /**
   * A restarted voter may have forgotten terms without knowing it. Its first election skips up to
   * this many at random, because two leaders of one term would make different logs look equal.
   */
  private static final int MAX_SKIPPED_TERMS = 1 << 14;

  /** The time that a restarted node gets to meet its neighbours. */
  private static final Duration MEETING_TIME = Duration.ofSeconds(5);

  private final Replica replica;
  private final RoleTransitions roles;
  private final ReplicationContext node;
  private final Map<Id, Integrity> granted = new HashMap<>();

  /** The latest vote request of each member that waits for the end of a lease. */
  private final Map<Id, Timer> held = new HashMap<>();

  private final long createdAt;
  private Stage stage = Stage.WAITING;
  private Timer timer = Timer.NONE;
  private Timer pingTimer = Timer.NONE;
  private boolean pinging;

  /** Whether the previous leader has sent TimeoutNow, and so released its lease. */
  private boolean released;

  private int attempts;

  /** Whether this voter has not voted since its node has started. */
  private boolean hasRestarted;

  /** Whether that holds for a voter that has granted the current pre-vote. */
  private boolean skipsTerms;

  /** Whether this voter refused a candidate that noticed the leader's failure first. */
  private boolean refused;

  private enum Stage {
    WAITING,
    PRE_CANDIDATE,
    CANDIDATE
  }

  public Election(Replica replica, RoleTransitions roles) {
    this.replica = replica;
    this.roles = roles;
    this.node = replica.node;
    this.createdAt = node.world.now();
  }

  public void listen(MessageDispatcher inbox) {
    inbox.on(ElectionMessage.RequestVote.class, this::onRequestVote);
    inbox.on(ElectionMessage.VoteReply.class, this::onVoteReply);
    inbox.on(ElectionMessage.TimeoutNow.class, (from, now) -> onTimeoutNow(now));
    inbox.on(Ping.class, (from, ping) -> onPing(from));
    inbox.on(ElectionMessage.NotLeading.class, this::onNotLeading);
  }

  // Detecting a lost leader.

  /**
   * Handles the loss of the leader. The voter that the ring prefers campaigns immediately, as does
   * one that has refused an early candidate; the others wait a random time.
   */
  public void leaderLost() {
    roles.follow(replica.term(), Optional.empty());
    schedule(isPreferred() || refused ? 0 : randomWait());
    refused = false;
  }

  /** Campaigns after a random wait, unless a leader appears. Called after a restart. */
  public void begin() {
    schedule(randomWait());
  }

  /** Notes that the replica was read from the disk. */
  public void restarted() {
    hasRestarted = replica.configuration().voters().size() > 1;
  }

  /** Checks whether the ring still considers the leader alive. */
  public void checkLeader() {
    if (replica.leader().filter(node::isGone).isPresent()) {
      leaderLost();
    } else if (replica.leader().isEmpty() && timer.equals(Timer.NONE)) {
      schedule(randomWait());
    }
  }

  /** Pings the leader, because a caller or another member could not reach it. */
  public void pingLeader() {
    if (!pinging && !replica.isLeader() && replica.leader().isPresent()) {
      pinging = true;
      ping(1);
    }
  }

  /** Makes the leader hear of this replica's state, however idle the arc is. */
  public void askForHeartbeat() {
    if (replica.leader().isPresent()) {
      pingLeader();
    } else if (!mayCampaign()) {
      node.sendToOthers(replica.configuration().voters(), newPing());
    }
  }

  private Ping newPing() {
    return new Ping(replica.arc, replica.generation(), replica.term());
  }

  private void ping(int count) {
    Optional<Peer> leader = replica.leader();
    if (leader.isEmpty()) {
      pinging = false;
    } else if (count > PINGS) {
      pinging = false;
      node.ring.suspect(leader.get());
      leaderLost();
    } else {
      node.send(leader.get(), newPing());
      pingTimer = node.world.after(PING_INTERVAL, () -> ping(count + 1));
    }
  }

  void onPing(Peer from) {
    if (replica.isLeader()) {
      roles.sendHeartbeat(from);
    } else {
      node.send(from, notLeading());
      if (replica.leader().filter(leader -> Configuration.same(leader, from)).isPresent()) {
        // A leader sends no pings. One that has lost its log cannot campaign, and so show that.
        pingLeader();
      }
    }
  }

  /** Tells the other voters to find another leader. */
  public void announceNotLeading() {
    node.sendToOthers(replica.configuration().voters(), notLeading());
  }

  private ReplicationMessage notLeading() {
    return new ElectionMessage.NotLeading(replica.arc, replica.generation(), replica.term());
  }

  private void onNotLeading(Peer from, ElectionMessage.NotLeading denial) {
    if (denial.term() > replica.term()) {
      roles.follow(denial.term(), Optional.empty());
      schedule(randomWait());
    } else if (replica.leader().filter(leader -> Configuration.same(leader, from)).isPresent()) {
      leaderLost();
    }
  }

  public void followed() {
    if (pinging) {
      pingTimer.cancel();
      pinging = false;
    }
    stage = Stage.WAITING;
    if (replica.leader().isPresent()) {
      attempts = 0;
      refused = false;
      cancel();
    } else if (timer.equals(Timer.NONE)) {
      schedule(randomWait());
    }
  }

  public void stop() {
    pingTimer.cancel();
    held.values().forEach(Timer::cancel);
    held.clear();
    cancel();
    stage = Stage.WAITING;
  }

  private void cancel() {
    timer.cancel();
    timer = Timer.NONE;
  }

  private long randomWait() {
    long wait = node.world.random().nextLong(MIN_WAIT_MILLIS, MAX_WAIT_MILLIS);
    return wait << Math.min(attempts, MAX_DOUBLINGS);
  }

  private long waitForVotes(boolean isTransfer) {
    return (isTransfer ? SUCCESSOR_WAIT_MILLIS : 0) + randomWait();
  }

  private void schedule(long millis) {
    schedule(Duration.ofMillis(millis));
  }

  private void schedule(Duration wait) {
    timer.cancel();
    timer = node.world.after(wait, this::onTimeout);
  }

  private void onTimeout() {
    timer = Timer.NONE;
    if (replica.isAlive() && replica.leader().isEmpty()) {
      Duration bound = replica.lease.remainingFor(node.self());
      if (bound.isZero()) {
        preVote();
      } else {
        schedule(bound);
      }
    }
  }

  /** Whether this node is the live voter nearest to the arc's owner. */
  private boolean isPreferred() {
    Id owner = node.ring.leafSet().closest(replica.range().from()).id();
    Peer best = node.self();
    for (Peer voter : replica.configuration().voters()) {
      if (!node.isGone(voter)
          && !node.isDeparting(voter)
          && owner.isCloserTo(voter.id(), best.id())) {
        best = voter;
      }
    }
    return node.isSelf(best);
  }

  // Campaigning.

  private boolean mayCampaign() {
    return replica.isAlive()
        && !replica.isLeader()
        && replica.hasAllRecords()
        && replica.integrity() != Integrity.DIVERGED
        && !node.absences.contains(node.self())
        && RecoveryFence.hasNext(replica.term())
        && replica.configuration().votes(node.self());
  }

  private void preVote() {
    if (!mayCampaign()) {
      return;
    }
    stage = Stage.PRE_CANDIDATE;
    granted.clear();
    skipsTerms = false;
    attempts++;
    schedule(randomWait());
    grantedBy(node.self().id(), replica.integrity());
    request(true, replica.term() + 1);
  }

  /** Campaigns without a pre-vote, unless a lease binds this voter. */
  public void campaignNow() {
    campaign(false);
  }

  private void campaign(boolean isReleased) {
    boolean free = isReleased || replica.lease.remainingFor(node.self()).isZero();
    if (!free || !mayCampaign()) {
      return;
    }
    released = isReleased;
    int skipped = hasRestarted || skipsTerms ? node.world.random().nextInt(MAX_SKIPPED_TERMS) : 0;
    hasRestarted = false;
    skipsTerms = false;
    roles.beginTerm(RecoveryFence.termWithin(replica.generation(), replica.term() + 1 + skipped));
    stage = Stage.CANDIDATE;
    granted.clear();
    schedule(waitForVotes(isReleased));
    long standing = replica.term();
    replica.whenSaved(() -> {
      if (stage == Stage.CANDIDATE && replica.term() == standing) {
        grantedBy(node.self().id(), replica.integrity());
        request(false, standing);
      }
    });
  }

  private void onTimeoutNow(ElectionMessage.TimeoutNow now) {
    if (now.term() == replica.term()) {
      campaign(true);
    }
  }

  private void request(boolean pre, long term) {
    Stage asked = stage;
    for (Peer voter : electorate()) {
      if (stage == asked && !node.isSelf(voter)) {
        node.send(
            voter,
            new ElectionMessage.RequestVote(
                replica.arc,
                replica.range(),
                replica.generation(),
                term,
                pre,
                replica.log.last(),
                replica.log.lastTerm(),
                Optional.empty(),
                released && !pre));
      }
    }
  }

  private List<Peer> electorate() {
    List<Peer> all = new ArrayList<>(replica.configuration().voters());
    ChangeRollback.ofCandidate(replica).stream()
        .flatMap(before -> before.voters().stream())
        .filter(voter -> !Configuration.contains(all, voter))
        .forEach(all::add);
    return all;
  }

  private void grantedBy(Id voter, Integrity integrity) {
    granted.put(voter, integrity);
    Optional<Mandate> mandate = mandate();
    if (mandate.isEmpty()) {
      return;
    }
    if (stage == Stage.PRE_CANDIDATE) {
      campaignNow();
    } else if (stage == Stage.CANDIDATE) {
      stage = Stage.WAITING;
      attempts = 0;
      cancel();
      roles.lead(mandate.get());
    }
  }

  /**
   * Damage may have taken any amount of data, so an operator decides whether to go on without it.
   */
  private Optional<Mandate> mandate() {
    Configuration now = replica.configuration();
    if (isElectedBy(now)) {
      return Optional.of(Mandate.REGULAR);
    }
    if (replica.integrity() == Integrity.INTACT
        && ChangeRollback.ofCandidate(replica).filter(this::isElectedBy).isPresent()) {
      return Optional.of(Mandate.ROLLBACK);
    }
    boolean isUnanimous = count(now, each -> each != Integrity.DAMAGED) == now.voters().size();
    return isUnanimous && replica.canResume() && suitsRing(now)
        ? Optional.of(Mandate.UNANIMOUS)
        : Optional.empty();
  }

  /**
   * Whether a group is as large as this node's ring suggests. A smaller one may stem from a copy of
   * the disk that was made before the ring grew, and that alone is unanimous.
   */
  private boolean suitsRing(Configuration now) {
    return now.voters().size() >= node.config.replicas()
        || (node.ring.isActive()
            && node.world.now() - createdAt >= MEETING_TIME.toNanos()
            && now.voters().size() > node.ring.leafSet().peers().size());
  }

  private boolean isElectedBy(Configuration configuration) {
    return count(configuration, any -> true) >= configuration.majority()
        && count(configuration, Integrity.INTACT::equals) >= configuration.intactQuorum();
  }

  private long count(Configuration configuration, Predicate<Integrity> condition) {
    return configuration.voters().stream()
        .flatMap(voter -> Stream.ofNullable(granted.get(voter.id())))
        .filter(condition)
        .count();
  }

  private void onVoteReply(Peer from, ElectionMessage.VoteReply reply) {
    if (reply.term() > replica.term()) {
      roles.follow(reply.term(), Optional.empty());
      return;
    }
    boolean isAwaited =
        reply.pre()
            ? stage == Stage.PRE_CANDIDATE && reply.asked() == replica.term() + 1
            : stage == Stage.CANDIDATE && reply.asked() == replica.term();
    if (isAwaited && reply.granted() && Configuration.contains(electorate(), from)) {
      skipsTerms |= reply.pre() && reply.restarted();
      grantedBy(from.id(), reply.integrity());
    }
  }

  // Voting.

  private void onRequestVote(Peer from, ElectionMessage.RequestVote request) {
    if (!replica.configuration().includes(from)) {
      replica.notifyRemoved(from, request.generation());
    }
    if (request.pre()) {
      onPreVote(from, request);
    } else if (request.released() || !holdWhileLeased(from, request)) {
      vote(from, request);
    }
  }

  /** Defers a request until the lease ends; it is dropped if the lease was renewed by then. */
  private boolean holdWhileLeased(Peer from, ElectionMessage.RequestVote request) {
    Duration bound = replica.lease.remainingFor(from);
    if (!bound.isZero() && Configuration.contains(electorate(), from)) {
      Timer end = node.world.after(bound, () -> leaseEnded(from, request));
      Optional.ofNullable(held.put(from.id(), end)).ifPresent(Timer::cancel);
    }
    return !bound.isZero();
  }

  private void leaseEnded(Peer from, ElectionMessage.RequestVote request) {
    held.remove(from.id());
    if (replica.lease.remainingFor(from).isZero()) {
      onRequestVote(from, request);
    }
  }

  private void vote(Peer from, ElectionMessage.RequestVote request) {
    if (request.term() > replica.term()) {
      roles.follow(request.term(), Optional.empty());
    }
    boolean free = replica.vote().isEmpty() || Configuration.same(replica.vote().get(), from);
    if (request.term() == replica.term() && free && mayVote() && isUpToDate(request)) {
      replica.voteFor(from);
      hasRestarted = false;
      schedule(MAX_WAIT_MILLIS + waitForVotes(request.released()));
      replica.whenSaved(() -> reply(from, request, true));
    } else {
      reply(from, request, false);
    }
  }

  /**
   * Answers a pre-vote. A follower of a live leader refuses, so that a partitioned node does not
   * disrupt the group. A leader that asks for votes no longer leads: it has restarted, perhaps
   * without the end of its log.
   */
  private void onPreVote(Peer from, ElectionMessage.RequestVote request) {
    Optional<Peer> leader = replica.leader();
    boolean content =
        leader.isPresent() && !Configuration.same(leader.get(), from) && !node.isGone(leader.get());
    boolean grants =
        !content && mayVote() && request.term() > replica.term() && isUpToDate(request);
    if (!grants || !holdWhileLeased(from, request)) {
      reply(from, request, grants);
    }
    boolean isNew = request.term() > replica.term();
    boolean ledBefore = isNew && leader.filter(each -> Configuration.same(each, from)).isPresent();
    if (replica.isLeader()) {
      roles.sendHeartbeat(from);
    } else if (isNew && !content && mayVote() && !isUpToDate(request)) {
      campaignOverStaleCandidate();
    } else if (ledBefore) {
      leaderLost();
    } else if (content) {
      refused |= isNew;
      pingLeader();
    }
  }

  /**
   * Campaigns immediately, because the candidate's log is behind this voter's. Members that receive
   * entries lazily often campaign first. An earlier pre-vote is repeated, as the candidate may have
   * refused it while it still had a leader.
   */
  private void campaignOverStaleCandidate() {
    if (replica.leader().isPresent()) {
      roles.follow(replica.term(), Optional.empty());
    }
    if (stage != Stage.CANDIDATE) {
      attempts = 0;
      schedule(0);
    }
  }

  /** A node with another disk than it joined with has made no promises, and may not vote. */
  private boolean mayVote() {
    return replica.configuration().includes(node.self());
  }

  /** Raft, section 5.4.1. */
  private boolean isUpToDate(ElectionMessage.RequestVote request) {
    long term = replica.log.lastTerm();
    return request.lastTerm() > term
        || (request.lastTerm() == term && request.lastIndex() >= replica.log.last());
  }

  private void reply(Peer to, ElectionMessage.RequestVote request, boolean grant) {
    if (grant && !request.pre() && replica.term() != request.term()) {
      return;
    }
    node.send(
        to,
        new ElectionMessage.VoteReply(
            replica.arc,
            replica.generation(),
            replica.term(),
            request.pre(),
            request.term(),
            grant,
            hasRestarted,
            Optional.empty()));
  }
}
