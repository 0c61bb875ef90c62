package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage.IdRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The state machine for joining and leaving a ring: the consistent join of MSPastry (Castro, Costa,
 * Rowstron 2004, section 3.1).
 *
 * <ol>
 *   <li>{@link #join} or {@link #resume}: the node sends join requests for its own id through seeds
 *       and remembered peers ({@link JoinAttempt}).
 *   <li>{@link #onJoinReply}: the owner of that id replies with its leaves. The node probes them,
 *       and the peers that their replies mention ({@link Gossip}).
 *   <li>{@link #settle}: when no probe is outstanding, all neighbours know the node, and it is
 *       active.
 * </ol>
 *
 * <p>Invariants: {@code joining} is present exactly while seeking or announcing; {@code ringId} is
 * known from the start on a rejoin, and always while announcing or active.
 */
final class RingMembership {

  /** The time allowed for sending a node's last messages. */
  private static final Duration LEAVE_DELAY = Duration.ofMillis(100);

  private static final JoinSearch.Strategy NEWCOMER =
      new JoinSearch.Strategy(true, 1, Duration.ofSeconds(1));

  /** Contacts many seeds concurrently, since each must be heard from in every round. */
  private static final JoinSearch.Strategy EXPECTING =
      new JoinSearch.Strategy(false, 16, Duration.ofMillis(300));

  private static final JoinSearch.Strategy RETURNING =
      new JoinSearch.Strategy(false, 3, Duration.ofMillis(300));

  private static final JoinSearch.Strategy ONCE =
      new JoinSearch.Strategy(false, 16, Duration.ofSeconds(2));

  private enum State {
    /** The node has not started to join, or joining failed. */
    OUTSIDE,
    /** Sends join requests. */
    SEEKING,
    /** Probes its future neighbours; it has leaves, and is a leaf of other nodes. */
    ANNOUNCING,
    /** Serves its arc. */
    ACTIVE,
    /** The node has left the ring. This state is final. */
    LEFT
  }

  private final MembershipContext node;
  private final RingMaintenance maintenance;
  private final JoinHandler joinHandler;
  private final ContactPoints contacts;

  /** Outlasts an attempt, because a vote binds the node for as long as it runs. */
  private final FoundingVotes votes = new FoundingVotes();

  /** A member that has replied to an earlier attempt. Its ring exists, so none is created. */
  private Optional<Endpoint> member = Optional.empty();

  private State state = State.OUTSIDE;
  private Optional<Id> ringId = Optional.empty();
  private Optional<JoinAttempt> joining = Optional.empty();
  private Consumer<Result<Id>> done = result -> {};

  /** Whether the node may now serve alone if it finds no other node. */
  private boolean mayBeAlone;

  RingMembership(MembershipContext node, RingMaintenance maintenance, JoinHandler joinHandler) {
    this.node = node;
    this.maintenance = maintenance;
    this.joinHandler = joinHandler;
    contacts = node.contacts;
  }

  void create(Id newRingId, List<Endpoint> seeds) {
    begin(seeds);
    founded(newRingId);
  }

  void join(List<Endpoint> seeds, Optional<IdRequest> idRequest, Consumer<Result<Id>> done) {
    begin(seeds);
    if (contacts.isOnlySeed()) {
      done.accept(Result.failed(contacts.onlyItself()));
    } else {
      seek(NEWCOMER, contacts::otherSeeds, idRequest, Optional.empty(), done).limitTime();
    }
  }

  void found(
      Id newRingId,
      List<Endpoint> seeds,
      int expected,
      Optional<IdRequest> idRequest,
      Consumer<Result<Id>> done) {
    begin(seeds);
    FoundingQuorum quorum = new FoundingQuorum(node, votes, expected, newRingId);
    member.ifPresent(quorum::sawMember);
    seek(EXPECTING, quorum::contactPoints, idRequest, Optional.of(quorum), done).awaitQuorum();
  }

  void requestId(List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    int founders = expected > 0 && seeds.contains(node.self.endpoint()) ? seeds.size() : 0;
    Optional<IdRequest> request = Optional.of(new IdRequest(node.config.zone(), founders));
    if (expected > 0) {
      found(Id.ZERO, seeds, expected, request, done);
    } else {
      join(seeds, request, done);
    }
  }

  void requestIdOnce(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    begin(seeds);
    Supplier<List<Endpoint>> some =
        () -> contacts.otherSeeds().stream().limit(ONCE.concurrency()).toList();
    Optional<IdRequest> request = Optional.of(new IdRequest(node.config.zone(), 0));
    JoinAttempt attempt = seek(ONCE, some, request, Optional.empty(), done);
    attempt.search.withoutRetry(attempt::timedOut);
  }

  void resume(Id knownRingId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    begin(seeds);
    ringId = Optional.of(knownRingId);
    seek(RETURNING, contacts::all, Optional.empty(), Optional.empty(), done)
        .serveAloneAfter(node.config.resumeAlone(), this::serveAlone);
  }

  private void begin(List<Endpoint> seeds) {
    if (state != State.OUTSIDE) {
      throw new IllegalStateException(node.self + " is " + state + " and cannot join a ring");
    }
    contacts.seeds.set(seeds);
  }

  private JoinAttempt seek(
      JoinSearch.Strategy strategy,
      Supplier<List<Endpoint>> contactPoints,
      Optional<IdRequest> idRequest,
      Optional<FoundingQuorum> quorum,
      Consumer<Result<Id>> whenDone) {
    state = State.SEEKING;
    done = whenDone;
    JoinAttempt attempt = new JoinAttempt(node, this, strategy, contactPoints, idRequest, quorum);
    joining = Optional.of(attempt);
    attempt.start();
    return attempt;
  }

  void sawMember(Endpoint existing) {
    member = Optional.of(existing);
  }

  /** Returns the attempt to join, while it sends join requests. */
  Optional<JoinAttempt> seeking() {
    return joining.filter(any -> state == State.SEEKING);
  }

  /** Creates a ring with only this node. */
  void founded(Id newRingId) {
    ringId = Optional.of(newRingId);
    activate();
  }

  /** Ends a request for an id. */
  void assigned(Id id) {
    state = State.OUTSIDE;
    endAttempt();
    finish(Result.ok(id));
  }

  void giveUp(Failure failure) {
    announceLeaving(false);
    abort(failure);
  }

  private void abort(Failure failure) {
    state = State.OUTSIDE;
    stopEverything();
    node.leafSet.forget();
    finish(Result.failed(failure));
  }

  private void serveAlone() {
    mayBeAlone = true;
    seeking().ifPresent(attempt -> activate());
  }

  /** Activates a joining node if no probe is outstanding. Call after any probe may have ended. */
  void settle() {
    if (state == State.ANNOUNCING && node.probes.isEmpty()) {
      JoinSearch search = joining.orElseThrow().search;
      if (!node.leaves().peers().isEmpty() || mayBeAlone) {
        activate();
      } else {
        state = State.SEEKING;
        search.start();
      }
    }
  }

  private void activate() {
    endAttempt();
    state = State.ACTIVE;
    maintenance.start();
    node.leafSet.each(RingListener::joined);
    node.reporter.entered(ringId.orElseThrow(), node.leaves());
    finish(Result.ok(ringId.orElseThrow()));
  }

  private void finish(Result<Id> result) {
    Consumer<Result<Id>> callback = done;
    done = ignored -> {};
    callback.accept(result);
  }

  /** Handles a message while this node is not a member. */
  void receivedOutside(Peer from, RingMessage message) {
    if (message instanceof RingMessage.JoinRequest request
        && joining.filter(JoinAttempt::mayFound).isEmpty()) {
      joinHandler.refuse(request.joiner(), node.self + " has not joined a ring yet");
    } else {
      joining.ifPresent(attempt -> attempt.received(from, message));
    }
  }

  void onJoinReply(Peer from, RingMessage.JoinReply reply) {
    if (isOurs(reply)) {
      ringId = Optional.of(reply.ringId());
      state = State.ANNOUNCING;
      joining.orElseThrow().search.stop();
      reply.path().forEach(peer -> node.leafSet.each(listener -> listener.met(peer)));
      node.probes.begin(from);
      maintenance.gossip.consider(reply.leaves());
    }
  }

  /** Whether the reply is from this node's ring; true if the node has no ring yet. */
  boolean isOurs(RingMessage.JoinReply reply) {
    return ringId.isEmpty() || ringId.get().equals(reply.ringId());
  }

  void leave(boolean permanent, Runnable whenDone) {
    announceLeaving(permanent);
    state = State.LEFT;
    stopEverything();
    finish(Result.failed(Failure.Kind.CLOSED, "the node has left"));
    node.world.after(LEAVE_DELAY, whenDone);
  }

  private void announceLeaving(boolean permanent) {
    if (isMember()) {
      List<Peer> leaves = node.leaves().peers();
      leaves.forEach(leaf -> node.traffic.send(leaf, new RingMessage.Leaving(leaves, permanent)));
    }
  }

  private void stopEverything() {
    endAttempt();
    node.probes.clear();
    maintenance.stop();
  }

  private void endAttempt() {
    joining.ifPresent(JoinAttempt::stop);
    joining = Optional.empty();
  }

  /** Whether this node is a leaf of other nodes. */
  boolean isMember() {
    return state == State.ANNOUNCING || state == State.ACTIVE;
  }

  boolean isActive() {
    return state == State.ACTIVE;
  }

  boolean hasLeft() {
    return state == State.LEFT;
  }

  Optional<Id> ringId() {
    return ringId;
  }

  /**
   * Aborts the join without a {@link RingMessage.Leaving}, which peers would attribute to the other
   * process with this node's identity.
   */
  void duplicateDetected(String reason) {
    if (joining.isPresent()) {
      abort(Failure.of(Failure.Kind.REFUSED, reason));
    }
  }

  void checkInvariants() {
    Invariant.holds(
        !isMember() || ringId.isPresent(),
        "the node is a member of a ring, but does not know the ring's id");
    Invariant.holds(
        isMember() || node.probes.isEmpty(),
        "the node has liveness probes in flight, although it is not a member of a ring");
    Invariant.holds(
        joining.isPresent() == (state == State.SEEKING || state == State.ANNOUNCING),
        "the node's join state is inconsistent: it must exist exactly while the node is joining");
  }
}
