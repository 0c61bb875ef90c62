package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.IdRequest;
import io.kringle.ring.placement.EvenIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One attempt of a node to find its ring, to create it together with other seeds, or to be assigned
 * an id. It interprets the responses of the contact points, and decides when to give up. Every few
 * seconds it logs what the node is waiting for.
 */
final class JoinAttempt {
  static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

  final JoinSearch search;
  private final RingContext node;
  private final RingMembership membership;
  private final long since;
  private final List<Timer> timers = new ArrayList<>();

  /** Whether the node seeks only an id. */
  private final boolean wantsId;

  /** The contact points that have refused this node's join permanently. */
  private final Set<Endpoint> refusing = new LinkedHashSet<>();

  /** Present if the node may create the ring with other seeds. */
  private Optional<FoundingQuorum> founding = Optional.empty();

  private Timer nextLog = Timer.NONE;

  JoinAttempt(
      RingContext node,
      RingMembership membership,
      JoinSearch.Strategy strategy,
      List<Endpoint> contactPoints,
      Optional<IdRequest> idRequest) {
    this.node = node;
    this.membership = membership;
    this.since = node.world.now();
    this.wantsId = idRequest.isPresent();
    RingMessage request = RingMessage.JoinRequest.of(node.self, idRequest);
    this.search = new JoinSearch(node.world, request, strategy, contactPoints);
  }

  void start() {
    nextLog = node.world.after(LOG_INTERVAL, this::log);
    search.start();
  }

  void stop() {
    nextLog.cancel();
    timers.forEach(Timer::cancel);
    search.stop();
  }

  /** Runs a task after a delay, unless the attempt has ended by then. */
  void after(Duration delay, Runnable task) {
    timers.add(node.world.after(delay, task));
  }

  void limitTime() {
    after(node.config.joinTimeout(), this::timedOut);
  }

  void timedOut() {
    membership.giveUp(Failure.of(Failure.Kind.UNAVAILABLE, "cannot join a ring: " + missing()));
  }

  private void log() {
    nextLog = node.world.after(LOG_INTERVAL, this::log);
    long seconds = Duration.ofNanos(node.world.now() - since).toSeconds();
    node.world.report(
        Event.of("join-pending").with("elapsed", seconds + "s").with("missing", missing()));
  }

  /** Describes what the node is waiting for. */
  private String missing() {
    return membership.isMember()
        ? "responses from " + node.probes.size() + " nodes that will be its ring neighbours"
        : founding.map(quorum -> quorum.progress() + "; ").orElse("") + search.reasons();
  }

  /** Creates the ring if none is found, and the quorum chooses this node. */
  void await(FoundingQuorum quorum) {
    founding = Optional.of(quorum);
    if (wantsId) {
      waited(quorum);
    } else {
      after(FoundingQuorum.WAIT_FOR_MEMBERS, () -> waited(quorum));
    }
  }

  private void waited(FoundingQuorum quorum) {
    quorum.waited();
    limitTime();
    foundIfDue(quorum);
  }

  boolean mayFound() {
    return founding.isPresent();
  }

  private void foundIfDue(FoundingQuorum quorum) {
    boolean isDue = quorum.isDue(node.world.now());
    if (isDue && wantsId) {
      onIdReply(Optional.of(node.self.id()), "");
    } else if (isDue && !membership.isMember()) {
      membership.founded(quorum.newRingId());
    }
  }

  /** Handles a message while the node sends join requests. */
  void received(Peer from, RingMessage message) {
    if (message instanceof RingMessage.JoinRequest request && founding.isPresent()) {
      node.traffic.send(
          request.joiner(), new RingMessage.AwaitingQuorum(founding.get().expected()));
    } else if (message instanceof RingMessage.AwaitingQuorum other) {
      founding.ifPresent(quorum -> quorum.heard(from, node.world.now()));
      search.answered(
          from.endpoint(), "waiting for %d nodes to start a ring".formatted(other.expected()));
      founding.ifPresent(this::foundIfDue);
    } else if (message instanceof RingMessage.IdReply reply && wantsId) {
      onIdReply(reply.id(), reply.reason());
    } else if (message instanceof RingMessage.JoinReply && wantsId) {
      onIdReply(Optional.empty(), "the seed assigns no ids");
    } else if (message instanceof RingMessage.JoinReply reply) {
      membership.onJoinReply(from, reply);
    } else if (message instanceof RingMessage.JoinRefused refused) {
      onRefused(from, refused);
    } else if (message instanceof RingMessage.Probe probe && probe.active()) {
      probedBy(from);
    }
  }

  private void onIdReply(Optional<Id> id, String reason) {
    if (id.isEmpty()) {
      node.world.report(Event.of("id-not-assigned").with("reason", reason));
    }
    membership.assigned(EvenIds.at(id.orElse(node.self.id()), node.self.id()));
  }

  private void onRefused(Peer from, RingMessage.JoinRefused refused) {
    if (refused.permanent() && isOneNodeEnough()) {
      refuse(refused.reason());
    } else {
      search.answered(from.endpoint(), refused.reason());
    }
  }

  /** Asks a member for the way in. In a public ring, any node could capture a founder so. */
  private void probedBy(Peer member) {
    if (founding.isEmpty() || isOneNodeEnough()) {
      founding.ifPresent(quorum -> quorum.probedBy(member.endpoint()));
      search.ask(member);
    }
  }

  /** Whether one node's refusal ends the join. In a public ring that node may be hostile. */
  private boolean isOneNodeEnough() {
    return !node.leaves().isLimited();
  }

  /** Drops a contact point that is an alias of this node. A new node gives up if none is left. */
  void contactIsSelf(Endpoint endpoint) {
    search.isSelf(endpoint);
    if (search.contactPoints().isEmpty() && membership.ringId().isEmpty() && founding.isEmpty()) {
      membership.giveUp(membership.contacts().onlyItself());
    } else {
      search.refused(endpoint, "that is this node");
    }
  }

  /** Gives up joining if no responding contact point can reach this node. */
  void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    search.cannotReach(endpoint, certain, reason);
    if (search.isCutOff()) {
      refuse(
          "the nodes that responded cannot connect back to this node; correct the address"
              + " that it advertises: "
              + search.reasons());
    }
  }

  /**
   * Handles a permanent refusal; returns whether it ended the join. A seed's refusal does, except
   * that a node that rejoins, or joins a public ring, continues while other seeds remain. If the
   * seeds are in another ring, its own may live on in its remembered peers.
   */
  boolean contactRefused(Endpoint endpoint, boolean isOtherRing, String reason) {
    ContactPoints contacts = membership.contacts();
    boolean rejoins = membership.ringId().isPresent();
    List<Endpoint> deciding = isOtherRing && rejoins ? contacts.all() : contacts.otherSeeds();
    if (contacts.seeds().isEmpty() || !deciding.contains(endpoint)) {
      return false;
    }
    refusing.add(endpoint);
    boolean ends = (!rejoins && isOneNodeEnough()) || refusing.containsAll(deciding);
    if (ends) {
      refuse("cannot join through the seed " + endpoint + ": " + reason);
    }
    return ends;
  }

  private void refuse(String reason) {
    membership.giveUp(Failure.of(Failure.Kind.REFUSED, reason));
  }
}
