package io.kringle.routing;

import io.kringle.common.Deadline;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Nack;
import io.kringle.routing.messages.RoutingMessage.Referral;
import io.kringle.routing.table.RoutingContext;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Forwards messages by one hop: applies the hook, chooses the next hop, and reroutes if that hop
 * does not acknowledge.
 *
 * <p>A silent intermediate node is bypassed immediately. A silent owner is not, since it may be
 * alive and no other node may take its messages. The message is resent until the owner acknowledges
 * it or is found dead. Between attempts the message is parked, like one without a next hop, and is
 * retried when the leaves change. Its origin then holds a copy ({@link OriginRetransmitter}). A
 * node that has reported a request as in progress is treated like a silent owner, even after
 * ownership has moved.
 *
 * <p>Invariant: at most {@code maxParked} messages are parked, each until its deadline or the next
 * change of the leaves.
 */
final class Forwarder implements RingListener {
  /** More hops than any ring needs; ends routing loops. */
  static final int MAX_HOPS = 32;

  /** The retry period for a message on one node: several times the time to detect a dead owner. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The maximum number of nodes that a message bypasses before it is parked and starts over. */
  private static final int MAX_AVOIDED = 8;

  private static final long MIN_BACK_OFF = Duration.ofMillis(100).toNanos();
  private static final int MAX_DOUBLINGS = 3;

  private final RoutingContext node;
  private final Upcalls upcalls;
  private final LocalDelivery localDelivery;
  private final Acknowledgements acknowledgements;
  private final UnacknowledgedHops unacknowledged;
  private final OriginRetransmitter retransmitter;
  private final RouterCounters counters;
  private final int maxParked;
  private final Set<Parked> parked = new LinkedHashSet<>();

  Forwarder(
      RoutingContext node,
      Upcalls upcalls,
      LocalDelivery localDelivery,
      Acknowledgements acknowledgements,
      UnacknowledgedHops unacknowledged,
      OriginRetransmitter retransmitter,
      RouterCounters counters,
      RouterConfig config) {
    this.node = node;
    this.upcalls = upcalls;
    this.localDelivery = localDelivery;
    this.acknowledgements = acknowledgements;
    this.unacknowledged = unacknowledged;
    this.retransmitter = retransmitter;
    this.counters = counters;
    this.maxParked = config.maxInFlight();
  }

  @Override
  public void leafSetChanged(LeafSet before, LeafSet after) {
    if (!parked.isEmpty()) {
      node.deferred.add(this::wakeAll);
    }
  }

  /** Sends a local message. Handlers and hooks run in a later step, never within the call. */
  void begin(RoutedMessage routed) {
    if (routed.holder().filter(node.ring.self()::equals).isPresent()) {
      node.deferred.add(() -> localDelivery.deliver(routed));
      return;
    }
    Optional<Peer> next = next(routed);
    if (next.isEmpty() || upcalls.hookOf(routed).isPresent()) {
      node.deferred.add(() -> proceed(routed));
    } else {
      send(routed, next.get());
    }
  }

  /** Sends a local request to one peer. */
  void begin(RoutedMessage routed, Peer to) {
    if (to.id().equals(node.ring.self().id())) {
      node.deferred.add(() -> localDelivery.deliver(routed));
    } else {
      send(routed, to);
    }
  }

  private Optional<Peer> next(RoutedMessage routed) {
    return routed.holder().or(() -> node.nextHop.towards(routed.key(), routed.avoided()));
  }

  /**
   * Accepts a hop, or refuses it if this node cannot route it. A request that a local handler has
   * received is not forwarded, even after ownership has moved.
   */
  void received(Peer from, Hop hop) {
    RoutedMessage routed = RoutedMessage.brought(from, hop);
    if (hop.kind() == Kind.DIRECT || hop.kind() == Kind.FOLLOW_UP) {
      if (hop.sequence() != RoutedMessage.NO_HOP) {
        acknowledgements.oweUnlessAnswered(from, hop.sequence());
      }
      localDelivery.deliver(routed);
      return;
    }
    if (hop.kind() == Kind.ASK && localDelivery.knows(routed)) {
      oweAtTheEnd(from, hop);
      localDelivery.deliver(routed);
      return;
    }
    Optional<Peer> next = node.nextHop.towards(hop.key(), routed.avoided());
    if (!node.ring.ownsArc() || (next.isEmpty() && !node.ring.owns(hop.key()))) {
      node.world.send(from, new Nack(hop.sequence()));
      return;
    }
    if (from.isClient() && next.isPresent()) {
      List<Peer> closer = node.nextHop.referral(hop.key(), next.get());
      if (!closer.isEmpty()) {
        node.world.send(from, new Referral(hop.sequence(), closer));
        return;
      }
    }
    if (next.isEmpty()) {
      oweAtTheEnd(from, hop);
    } else {
      acknowledgements.owe(from, hop.sequence());
    }
    proceed(routed, next);
  }

  /** The reply to a request that came directly from its origin can carry the acknowledgement. */
  private void oweAtTheEnd(Peer from, Hop hop) {
    if (hop.kind() == Kind.ASK && from.id().equals(hop.origin().id())) {
      acknowledgements.oweUnlessAnswered(from, hop.sequence());
    } else {
      acknowledgements.owe(from, hop.sequence());
    }
  }

  /** Reroutes after a missing acknowledgement or a lost connection. */
  void silent(RoutedMessage routed, Peer peer) {
    detour(routed, peer, true);
  }

  /** Reroutes after a {@link Nack}. */
  void refused(RoutedMessage routed, Peer peer) {
    detour(routed, peer, false);
  }

  /**
   * Reroutes a client's message after a {@link Referral}, which proves that its sender has not
   * handled the message. Each step gets closer to the key, so referrals cannot loop.
   */
  void referred(RoutedMessage routed, Peer by) {
    routed.awaited = null;
    if (routed.isOver() || routed.kind == Kind.DIRECT) {
      return;
    }
    if (routed.holder().filter(by::equals).isPresent()) {
      routed.release();
    }
    Id key = routed.key();
    next(routed)
        .filter(peer -> !peer.id().equals(by.id()) && key.isCloserTo(peer.id(), by.id()))
        .ifPresentOrElse(peer -> send(routed, peer), () -> parkUnlessLost(routed));
  }

  private void detour(RoutedMessage routed, Peer peer, boolean mayHaveBeenLost) {
    routed.awaited = null;
    // A request to one peer has no other route; its origin retries.
    if (routed.isOver() || routed.kind == Kind.DIRECT || !mayRetry(routed)) {
      return;
    }
    counters.rerouted++;
    if (routed.holder().filter(peer::equals).isPresent()) {
      holderSilent(routed, mayHaveBeenLost && mayLive(peer));
      return;
    }
    if (node.nextHop.isOwner(peer, routed.key())) {
      if (mayHaveBeenLost && routed.retries == 0) {
        routed.retries++;
        retransmitter.share(routed);
        proceed(routed);
      } else {
        park(routed);
      }
      return;
    }
    routed.avoid(peer.id());
    Optional<Peer> next = next(routed);
    if (next.isPresent() && routed.avoided().size() <= MAX_AVOIDED) {
      send(routed, next.get());
    } else if (node.ring.owns(routed.key())) {
      proceed(routed, next);
    } else {
      park(routed);
    }
  }

  /** Whether a node was neither found dead nor replaced by a new incarnation. */
  private boolean mayLive(Peer peer) {
    return !node.ring.isFailed(peer.id())
        && node.ring.find(peer.id()).map(peer::equals).orElse(true);
  }

  private void holderSilent(RoutedMessage routed, boolean mayLive) {
    if (mayLive) {
      park(routed);
    } else {
      routed.release();
      proceed(routed);
    }
  }

  /** Whether to keep retrying a message; if not, counts it as lost. */
  private boolean mayRetry(RoutedMessage routed) {
    boolean mayRetry = routed.troubledFor(node.world.now()) <= TIMEOUT.toNanos();
    if (!mayRetry) {
      counters.lost++;
    }
    return mayRetry;
  }

  private void proceed(RoutedMessage routed) {
    if (!routed.isOver()) {
      proceed(routed, next(routed));
    }
  }

  private void proceed(RoutedMessage routed, Optional<Peer> next) {
    Optional<ForwardHook<Message>> hook = upcalls.hookOf(routed);
    if (hook.isEmpty()) {
      move(routed, next);
    } else if (next.isPresent() || node.ring.owns(routed.key())) {
      if (next.isPresent() || !localDelivery.isRepeated(routed)) {
        decide(routed, hook.get(), next);
      }
    } else {
      parkUnlessLost(routed);
    }
  }

  private void decide(RoutedMessage routed, ForwardHook<Message> hook, Optional<Peer> next) {
    ForwardHook.Decision decision;
    try {
      Message message = upcalls.message(routed);
      decision =
          hook.forward(LocalDelivery.delivery(routed), message, next.orElse(node.ring.self()));
    } catch (RuntimeException refusal) {
      // As with a handler, an exception fails only this message.
      localDelivery.refuse(routed, Failure.Kind.REFUSED, LocalDelivery.text(refusal));
      return;
    }
    if (decision instanceof ForwardHook.Decision.Continue) {
      move(routed, next);
    } else if (decision instanceof ForwardHook.Decision.Redirect redirect) {
      routed.redirect(redirect.key());
      move(routed, node.nextHop.towards(routed.key(), routed.avoided()));
    }
  }

  private void move(RoutedMessage routed, Optional<Peer> next) {
    if (next.isPresent()) {
      send(routed, next.get());
    } else if (node.ring.owns(routed.key())) {
      localDelivery.deliver(routed);
    } else {
      parkUnlessLost(routed);
    }
  }

  private void send(RoutedMessage routed, Peer next) {
    if (routed.hops >= MAX_HOPS) {
      counters.lost++;
      localDelivery.refuse(
          routed,
          Failure.Kind.UNAVAILABLE,
          "the message did not reach the owner of its key within " + MAX_HOPS + " hops");
    } else if (unacknowledged.isFull()) {
      counters.lost++;
    } else if (unacknowledged.send(routed, next)) {
      counters.forwarded++;
    } else {
      silent(routed, next);
    }
  }

  private void parkUnlessLost(RoutedMessage routed) {
    if (mayRetry(routed)) {
      park(routed);
    }
  }

  private void park(RoutedMessage routed) {
    if (parked.size() == maxParked) {
      counters.lost++;
      return;
    }
    routed.avoidNone();
    Parked rest = new Parked(routed);
    parked.add(rest);
    node.deadlines.set(rest, MIN_BACK_OFF << Math.min(routed.retries, MAX_DOUBLINGS));
    routed.retries++;
  }

  private void wakeAll() {
    for (Parked rest : List.copyOf(parked)) {
      node.deadlines.cancel(rest);
      rest.expire();
    }
  }

  void checkInvariants() {
    Invariant.holds(
        parked.size() <= maxParked, "more messages are waiting for a route than the limit allows");
    for (Parked rest : parked) {
      Invariant.holds(
          rest.isSet(),
          "a message that waits for a route has no deadline, so it could wait forever");
    }
  }

  private final class Parked extends Deadline {
    private final RoutedMessage routed;

    Parked(RoutedMessage routed) {
      this.routed = routed;
    }

    @Override
    protected void expire() {
      parked.remove(this);
      proceed(routed);
    }
  }
}
