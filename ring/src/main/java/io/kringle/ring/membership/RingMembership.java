package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import io.kringle.ring.placement.EvenIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state machine for joining and leaving a ring: the consistent join of MSPastry (Castro, Costa,
 * Rowstron 2004, section 3.1).
 *
 * <ol>
 *   <li>{@link #join} or {@link #resume}: the node sends join requests for its own id through seeds
 *       and remembered peers ({@link JoinSearch}).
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
  private static final JoinSearch.Strategy NEWCOMER =
      new JoinSearch.Strategy(true, 1, Duration.ofSeconds(1));

  /** Contacts many seeds concurrently, since each must be heard from in every round. */
  private static final JoinSearch.Strategy EXPECTING =
      new JoinSearch.Strategy(false, 16, Duration.ofMillis(300));

  private static final JoinSearch.Strategy RETURNING =
      new JoinSearch.Strategy(false, 3, Duration.ofMillis(300));

  private static final JoinSearch.Strategy ONCE =
      new JoinSearch.Strategy(false, 16, Duration.ofSeconds(2));

  /** The time allowed for sending a node's last messages. */
  private static final Duration LEAVE_DELAY = Duration.ofMillis(100);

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

  private final World world;
  private final RingConfig config;
  private final Peer self;
  private final LeafTraffic traffic;
  private final LiveLeafSet leafSet;
  private final Probes probes;
  private final Gossip gossip;
  private final JoinHandler joinHandler;
  private final RingMaintenance maintenance;
  private final LeafReporter reporter;
  private final List<Timer> timers = new ArrayList<>();

  private State state = State.OUTSIDE;
  private Optional<Id> ringId = Optional.empty();

  private ContactPoints contacts;

  /** The contact points that have refused this node's join permanently. */
  private final Set<Endpoint> refusing = new LinkedHashSet<>();

  private Optional<JoinSearch> joining = Optional.empty();

  /** Present while the node seeks a ring that it may create with other seeds. */
  private Optional<FoundingQuorum> founding = Optional.empty();

  /** Present while the node seeks only an id; {@code done} then receives that id. */
  private Optional<RingMessage.IdRequest> idRequest = Optional.empty();

  private Consumer<Result<Id>> done = result -> {};

  /** Whether the node may now serve alone if it finds no other node. */
  private boolean mayBeAlone;

  RingMembership(
      World world,
      RingConfig config,
      Peer self,
      RememberedPeers remembered,
      LeafTraffic traffic,
      LiveLeafSet leafSet,
      Probes probes,
      Gossip gossip,
      JoinHandler joinHandler,
      RingMaintenance maintenance,
      LeafReporter reporter) {
    this.world = world;
    this.config = config;
    this.self = self;
    contacts = new ContactPoints(self.endpoint(), List.of(), remembered);
    this.traffic = traffic;
    this.leafSet = leafSet;
    this.probes = probes;
    this.gossip = gossip;
    this.joinHandler = joinHandler;
    this.maintenance = maintenance;
    this.reporter = reporter;
  }

  void create(Id newRingId, List<Endpoint> seeds) {
    expectOutside();
    contacts = contacts.withSeeds(seeds);
    ringId = Optional.of(newRingId);
    activate(contacts.otherSeeds());
  }

  void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    contacts = contacts.withSeeds(seeds);
    List<Endpoint> contactPoints = contacts.otherSeeds();
    if (contactPoints.isEmpty()) {
      expectOutside();
      idRequest = Optional.empty();
      done.accept(Result.failed(contacts.onlyItself()));
      return;
    }
    seek(NEWCOMER, contactPoints, done);
    timers.add(world.after(config.joinTimeout(), this::joinTimedOut));
  }

  void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    contacts = contacts.withSeeds(seeds);
    FoundingQuorum quorum = new FoundingQuorum(self, seeds, expected, newRingId);
    founding = Optional.of(quorum);
    seek(EXPECTING, contacts.otherSeeds(), done);
    Runnable waited =
        () -> {
          quorum.waited();
          timers.add(world.after(config.joinTimeout(), this::joinTimedOut));
          foundIfDue();
        };
    if (idRequest.isPresent()) {
      waited.run();
    } else {
      timers.add(world.after(FoundingQuorum.WAIT_FOR_MEMBERS, waited));
    }
  }

  void requestId(List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    int founders = expected > 0 && seeds.contains(self.endpoint()) ? seeds.size() : 0;
    idRequest = Optional.of(new RingMessage.IdRequest(config.zone(), founders));
    if (expected > 0) {
      found(Id.ZERO, seeds, expected, done);
    } else {
      join(seeds, done);
    }
  }

  void requestIdOnce(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    contacts = contacts.withSeeds(seeds);
    idRequest = Optional.of(new RingMessage.IdRequest(config.zone(), 0));
    seek(ONCE, contacts.otherSeeds().stream().limit(ONCE.concurrency()).toList(), done);
    joining.ifPresent(search -> search.withoutRetry(this::joinTimedOut));
  }

  private void onIdReply(RingMessage.IdReply reply) {
    if (reply.id().isEmpty()) {
      world.report(Event.of("id-not-assigned").with("reason", reply.reason()));
    }
    state = State.OUTSIDE;
    stopTimers();
    finish(Result.ok(EvenIds.at(reply.id().orElse(self.id()), self.id())));
  }

  private void foundIfDue() {
    Optional<Id> own =
        founding.filter(count -> count.isDue(world.now())).map(FoundingQuorum::newRingId);
    if (idRequest.isPresent() && own.isPresent()) {
      onIdReply(new RingMessage.IdReply(Optional.of(self.id()), ""));
    } else if (state == State.SEEKING && own.isPresent()) {
      ringId = own;
      activate(contacts.otherSeeds());
    }
  }

  void resume(Id knownRingId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    expectOutside();
    contacts = contacts.withSeeds(seeds);
    ringId = Optional.of(knownRingId);
    seek(RETURNING, contacts.all(), done);
    timers.add(world.after(config.resumeAlone(), this::serveAlone));
  }

  ContactPoints contacts() {
    return contacts;
  }

  private void seek(
      JoinSearch.Strategy strategy, List<Endpoint> contactPoints, Consumer<Result<Id>> whenDone) {
    expectOutside();
    state = State.SEEKING;
    refusing.clear();
    done = whenDone;
    JoinSearch search =
        new JoinSearch(world, RingMessage.JoinRequest.of(self, idRequest), strategy, contactPoints);
    joining = Optional.of(search);
    timers.add(new JoinProgressLog(world, this::missing));
    search.start();
  }

  /** Describes what the joining node is waiting for. */
  private String missing() {
    if (state == State.ANNOUNCING) {
      return "responses from " + probes.size() + " nodes that will be its ring neighbours";
    }
    String seeds = founding.map(count -> count.progress() + "; ").orElse("");
    return seeds + joining.map(JoinSearch::reasons).orElse("");
  }

  private void expectOutside() {
    if (state != State.OUTSIDE) {
      throw new IllegalStateException(self + " is " + state + " and cannot join a ring");
    }
  }

  private void joinTimedOut() {
    if (joining.isPresent()) {
      giveUp(Failure.of(Failure.Kind.UNAVAILABLE, "cannot join a ring: " + missing()));
    }
  }

  private void giveUp(Failure failure) {
    announceLeaving(false);
    state = State.OUTSIDE;
    stopEverything();
    leafSet.forget();
    finish(Result.failed(failure));
  }

  private void serveAlone() {
    mayBeAlone = true;
    if (state == State.SEEKING) {
      activate(joining.map(JoinSearch::contactPoints).orElse(List.of()));
    }
  }

  /** Activates a joining node if no probe is outstanding. Call after any probe may have ended. */
  void settle() {
    if (state == State.ANNOUNCING && probes.isEmpty()) {
      if (!leafSet.leaves().peers().isEmpty() || mayBeAlone) {
        activate(joining.map(JoinSearch::contactPoints).orElse(List.of()));
      } else {
        state = State.SEEKING;
        joining.ifPresent(JoinSearch::start);
      }
    }
  }

  private void activate(List<Endpoint> contactPoints) {
    stopTimers();
    state = State.ACTIVE;
    maintenance.start(contacts.seeds(), contactPoints);
    leafSet.each(RingListener::joined);
    ringId.ifPresent(
        id -> {
          reporter.entered(id, leafSet.leaves());
          finish(Result.ok(id));
        });
  }

  private void finish(Result<Id> result) {
    Consumer<Result<Id>> callback = done;
    done = ignored -> {};
    callback.accept(result);
  }

  /** Handles a message while this node is not a member. */
  void receivedOutside(Peer from, RingMessage message) {
    if (message instanceof RingMessage.JoinRequest request) {
      notYet(request.joiner());
    } else if (message instanceof RingMessage.AwaitingQuorum expecting) {
      onAwaitingQuorum(from, expecting);
    } else if (message instanceof RingMessage.IdReply reply && idRequest.isPresent()) {
      onIdReply(reply);
    } else if (message instanceof RingMessage.JoinReply && idRequest.isPresent()) {
      onIdReply(new RingMessage.IdReply(Optional.empty(), "the seed assigns no ids"));
    } else if (message instanceof RingMessage.JoinReply reply) {
      onJoinReply(from, reply);
    } else if (message instanceof RingMessage.JoinRefused refused) {
      refused(from, refused);
    } else if (message instanceof RingMessage.Probe probe && probe.active()) {
      probedBy(from);
    }
  }

  /** Asks a member for the way in. In a public ring, any node could capture a founder so. */
  private void probedBy(Peer member) {
    if (founding.isEmpty() || isOneNodeEnough()) {
      founding.ifPresent(quorum -> quorum.probedBy(member.endpoint()));
      joining.ifPresent(search -> search.ask(member));
    }
  }

  private void notYet(Peer joiner) {
    if (state == State.SEEKING && founding.isPresent()) {
      traffic.send(joiner, new RingMessage.AwaitingQuorum(founding.get().expected()));
    } else {
      joinHandler.refuse(joiner, self + " has not joined a ring yet");
    }
  }

  private void onAwaitingQuorum(Peer from, RingMessage.AwaitingQuorum expecting) {
    founding.ifPresent(count -> count.heard(from, world.now()));
    joining.ifPresent(
        search ->
            search.answered(
                from.endpoint(),
                "waiting for %d nodes to start a ring".formatted(expecting.expected())));
    foundIfDue();
  }

  private void onJoinReply(Peer from, RingMessage.JoinReply reply) {
    if (state != State.SEEKING || !isOurs(reply)) {
      return;
    }
    ringId = Optional.of(reply.ringId());
    state = State.ANNOUNCING;
    joining.ifPresent(JoinSearch::stop);
    reply.path().forEach(peer -> leafSet.each(listener -> listener.met(peer)));
    probes.begin(from);
    gossip.consider(reply.leaves());
  }

  /** Whether the reply is from this node's ring; true if the node has no ring yet. */
  boolean isOurs(RingMessage.JoinReply reply) {
    return ringId.isEmpty() || ringId.get().equals(reply.ringId());
  }

  private void refused(Peer from, RingMessage.JoinRefused refused) {
    if (state == State.SEEKING && refused.permanent() && isOneNodeEnough()) {
      giveUp(Failure.of(Failure.Kind.REFUSED, refused.reason()));
    } else {
      joining.ifPresent(search -> search.answered(from.endpoint(), refused.reason()));
    }
  }

  /** Whether one node's refusal ends the join. In a public ring that node may be hostile. */
  private boolean isOneNodeEnough() {
    return !leafSet.leaves().isLimited();
  }

  void leave(boolean permanent, Runnable whenDone) {
    announceLeaving(permanent);
    state = State.LEFT;
    stopEverything();
    finish(Result.failed(Failure.Kind.CLOSED, "the node has left"));
    world.after(LEAVE_DELAY, whenDone);
  }

  private void announceLeaving(boolean permanent) {
    if (isMember()) {
      List<Peer> leaves = leafSet.leaves().peers();
      leaves.forEach(leaf -> traffic.send(leaf, new RingMessage.Leaving(leaves, permanent)));
    }
  }

  private void stopEverything() {
    stopTimers();
    probes.clear();
    maintenance.stop();
  }

  private void stopTimers() {
    timers.forEach(Timer::cancel);
    timers.clear();
    joining.ifPresent(JoinSearch::stop);
    joining = Optional.empty();
    founding = Optional.empty();
    idRequest = Optional.empty();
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

  void contactFailed(Endpoint endpoint, String reason) {
    if (state == State.SEEKING) {
      joining.ifPresent(search -> search.refused(endpoint, reason));
    }
  }

  /**
   * Drops a contact point that is an alias of this node. A joining node gives up if none is left.
   */
  void contactIsSelf(Endpoint endpoint) {
    if (state == State.SEEKING) {
      joining.ifPresent(search -> search.isSelf(endpoint));
      boolean noneIsLeft = joining.filter(search -> search.contactPoints().isEmpty()).isPresent();
      if (noneIsLeft && ringId.isEmpty() && founding.isEmpty()) {
        giveUp(contacts.onlyItself());
      } else {
        contactFailed(endpoint, "that is this node");
      }
    }
  }

  /** Gives up joining if no responding contact point can reach this node. */
  void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    if (state == State.SEEKING && joining.isPresent()) {
      JoinSearch search = joining.get();
      search.cannotReach(endpoint, certain, reason);
      if (search.isCutOff()) {
        giveUp(
            Failure.of(
                Failure.Kind.REFUSED,
                "the nodes that responded cannot connect back to this node; correct the address"
                    + " that it advertises: "
                    + search.reasons()));
      }
    }
  }

  /**
   * Handles a permanent refusal; returns whether it ended the join. A seed's refusal does, except
   * that a node that rejoins, or joins a public ring, continues while other seeds remain. If the
   * seeds are in another ring, its own may live on in its remembered peers.
   */
  boolean contactRefused(Endpoint endpoint, boolean isOtherRing, String reason) {
    List<Endpoint> deciding =
        isOtherRing && ringId.isPresent() ? contacts.all() : contacts.otherSeeds();
    boolean ends = false;
    if (state == State.SEEKING && !contacts.seeds().isEmpty() && deciding.contains(endpoint)) {
      refusing.add(endpoint);
      ends = ringId.isEmpty() && isOneNodeEnough() || refusing.containsAll(deciding);
    }
    if (ends) {
      giveUp(
          Failure.of(
              Failure.Kind.REFUSED, "cannot join through the seed " + endpoint + ": " + reason));
    }
    return ends;
  }

  /**
   * Aborts the join without a {@link RingMessage.Leaving}, which peers would attribute to the other
   * process with this node's identity.
   */
  void duplicateDetected(String reason) {
    if (state == State.SEEKING || state == State.ANNOUNCING) {
      state = State.OUTSIDE;
      stopEverything();
      leafSet.forget();
      finish(Result.failed(Failure.Kind.REFUSED, reason));
    }
  }

  void checkInvariants() {
    Invariant.holds(
        !isMember() || ringId.isPresent(),
        "the node is a member of a ring, but does not know the ring's id");
    Invariant.holds(
        isMember() || probes.isEmpty(),
        "the node has liveness probes in flight, although it is not a member of a ring");
    Invariant.holds(
        joining.isPresent() == (state == State.SEEKING || state == State.ANNOUNCING),
        "the node's join state is inconsistent: it must exist exactly while the node is joining");
  }
}
