package io.kringle.routing;

import io.kringle.ring.Deadline;
import io.kringle.ring.Deadlines;
import io.kringle.ring.DeferredCalls;
import io.kringle.ring.Failure;
import io.kringle.ring.Invariant;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Nack;
import io.kringle.routing.table.NextHop;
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
final class Forwarder {
  /** More hops than any ring needs; ends routing loops. */
  static final int MAX_HOPS = 32;

  /** How long one node retries a message: several times the time to detect a dead owner. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The maximum number of nodes that a message bypasses before it is parked and starts over. */
  private static final int MAX_AVOIDED = 8;

  private static final long MIN_REST = Duration.ofMillis(100).toNanos();
  private static final int REST_DOUBLINGS = 3;

  private final World world;
  private final RingView ring;
  private final NextHop nextHop;
  private final Upcalls upcalls;
  private final LocalDelivery localDelivery;
  private final Acknowledgements acknowledgements;
  private final UnacknowledgedHops unacknowledged;
  private final Deadlines deadlines;
  private final DeferredCalls deferred;
  private final OriginRetransmitter custody;
  private final RouterCounters counters;
  private final int maxResting;
  private final Set<Rest> resting = new LinkedHashSet<>();

  Forwarder(
      World world,
      RingView ring,
      NextHop nextHop,
      Upcalls upcalls,
      LocalDelivery localDelivery,
      Acknowledgements acknowledgements,
      UnacknowledgedHops unacknowledged,
      Deadlines deadlines,
      DeferredCalls deferred,
      OriginRetransmitter custody,
      RouterCounters counters,
      RouterConfig config) {
    this.world = world;
    this.ring = ring;
    this.nextHop = nextHop;
    this.upcalls = upcalls;
    this.localDelivery = localDelivery;
    this.acknowledgements = acknowledgements;
    this.unacknowledged = unacknowledged;
    this.deadlines = deadlines;
    this.deferred = deferred;
    this.custody = custody;
    this.counters = counters;
    this.maxResting = config.maxInFlight();
    ring.listen(
        new RingListener() {
          @Override
          public void leafSetChanged(LeafSet before, LeafSet after) {
            if (!resting.isEmpty()) {
              deferred.add(Forwarder.this::wakeAll);
            }
          }
        });
  }

  /** Sends a local message. Handlers and hooks run in a later step, never within the call. */
  void begin(RoutedMessage journey) {
    if (journey.holder().filter(ring.self()::equals).isPresent()) {
      deferred.add(() -> localDelivery.deliver(journey));
      return;
    }
    Optional<Peer> next = next(journey);
    if (next.isEmpty() || upcalls.hookOf(journey).isPresent()) {
      deferred.add(() -> proceed(journey));
    } else {
      send(journey, next.get());
    }
  }

  /** Sends a local request to one peer. */
  void begin(RoutedMessage journey, Peer to) {
    if (to.id().equals(ring.self().id())) {
      deferred.add(() -> localDelivery.deliver(journey));
    } else {
      send(journey, to);
    }
  }

  private Optional<Peer> next(RoutedMessage journey) {
    return journey.holder().or(() -> nextHop.towards(journey.key(), journey.avoided()));
  }

  /**
   * Accepts a hop, or refuses it if this node cannot route it. A request that a local handler has
   * received is not forwarded, even after ownership has moved.
   */
  void received(Peer from, Hop hop) {
    RoutedMessage journey = RoutedMessage.brought(from, hop);
    if (hop.kind() == Kind.DIRECT) {
      acknowledgements.oweUnlessAnswered(from, hop.sequence());
      localDelivery.deliver(journey);
      return;
    }
    if (hop.kind() == Kind.ASK && localDelivery.knows(journey)) {
      oweAtTheEnd(from, hop);
      localDelivery.deliver(journey);
      return;
    }
    Optional<Peer> next = nextHop.towards(hop.key(), journey.avoided());
    if (!ring.isActive() || (next.isEmpty() && !ring.owns(hop.key()))) {
      world.send(from, new Nack(hop.sequence()));
      return;
    }
    if (next.isEmpty()) {
      oweAtTheEnd(from, hop);
    } else {
      acknowledgements.owe(from, hop.sequence());
    }
    proceed(journey, next);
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
  void silent(RoutedMessage journey, Peer peer) {
    detour(journey, peer, true);
  }

  /** Reroutes after a {@link Nack}. */
  void refused(RoutedMessage journey, Peer peer) {
    detour(journey, peer, false);
  }

  private void detour(RoutedMessage journey, Peer peer, boolean mayHaveBeenLost) {
    journey.await(null);
    // A request to one peer has no other route; its origin retries.
    if (journey.isOver() || journey.kind() == Kind.DIRECT || !hasPatience(journey)) {
      return;
    }
    counters.rerouted++;
    if (journey.holder().filter(peer::equals).isPresent()) {
      holderSilent(journey, mayHaveBeenLost && mayLive(peer));
      return;
    }
    if (nextHop.isOwner(peer, journey.key())) {
      if (mayHaveBeenLost && journey.rests() == 0) {
        journey.rested();
        custody.share(journey);
        proceed(journey);
      } else {
        rest(journey);
      }
      return;
    }
    journey.avoid(peer.id());
    Optional<Peer> next = next(journey);
    if (next.isPresent() && journey.avoided().size() <= MAX_AVOIDED) {
      send(journey, next.get());
    } else if (ring.owns(journey.key())) {
      proceed(journey, next);
    } else {
      rest(journey);
    }
  }

  /** Whether a node was not found dead, and has not come back as another incarnation. */
  private boolean mayLive(Peer peer) {
    return !ring.isFailed(peer.id()) && ring.find(peer.id()).map(peer::equals).orElse(true);
  }

  private void holderSilent(RoutedMessage journey, boolean mayLive) {
    if (mayLive) {
      rest(journey);
    } else {
      journey.release();
      proceed(journey);
    }
  }

  /** Whether to keep retrying a message; if not, counts it as lost. */
  private boolean hasPatience(RoutedMessage journey) {
    boolean patient = journey.troubledFor(world.now()) <= TIMEOUT.toNanos();
    if (!patient) {
      counters.lost++;
    }
    return patient;
  }

  private void proceed(RoutedMessage journey) {
    if (!journey.isOver()) {
      proceed(journey, next(journey));
    }
  }

  private void proceed(RoutedMessage journey, Optional<Peer> next) {
    Optional<ForwardHook<Message>> hook = upcalls.hookOf(journey);
    if (hook.isEmpty()) {
      move(journey, next);
    } else if (next.isPresent() || ring.owns(journey.key())) {
      if (next.isPresent() || !localDelivery.isRepeated(journey)) {
        decide(journey, hook.get(), next);
      }
    } else {
      restUnlessLost(journey);
    }
  }

  private void decide(RoutedMessage journey, ForwardHook<Message> hook, Optional<Peer> next) {
    ForwardHook.Decision decision;
    try {
      Message message = upcalls.message(journey);
      decision = hook.forward(LocalDelivery.delivery(journey), message, next.orElse(ring.self()));
    } catch (RuntimeException refusal) {
      // As with a handler, an exception fails only this message.
      localDelivery.refuse(journey, Failure.Kind.REFUSED, LocalDelivery.text(refusal));
      return;
    }
    if (decision instanceof ForwardHook.Decision.Continue) {
      move(journey, next);
    } else if (decision instanceof ForwardHook.Decision.Redirect redirect) {
      journey.redirect(redirect.key());
      move(journey, nextHop.towards(journey.key(), journey.avoided()));
    }
  }

  private void move(RoutedMessage journey, Optional<Peer> next) {
    if (next.isPresent()) {
      send(journey, next.get());
    } else if (ring.owns(journey.key())) {
      localDelivery.deliver(journey);
    } else {
      restUnlessLost(journey);
    }
  }

  private void send(RoutedMessage journey, Peer next) {
    if (journey.hops() >= MAX_HOPS) {
      counters.lost++;
      localDelivery.refuse(
          journey, Failure.Kind.UNAVAILABLE, "no owner was found within " + MAX_HOPS + " hops");
    } else if (unacknowledged.isFull()) {
      counters.lost++;
    } else if (unacknowledged.send(journey, next)) {
      counters.forwarded++;
    } else {
      silent(journey, next);
    }
  }

  private void restUnlessLost(RoutedMessage journey) {
    if (hasPatience(journey)) {
      rest(journey);
    }
  }

  private void rest(RoutedMessage journey) {
    if (resting.size() == maxResting) {
      counters.lost++;
      return;
    }
    journey.avoidNone();
    Rest rest = new Rest(journey);
    resting.add(rest);
    deadlines.set(rest, MIN_REST << Math.min(journey.rests(), REST_DOUBLINGS));
    journey.rested();
  }

  private void wakeAll() {
    for (Rest rest : List.copyOf(resting)) {
      deadlines.cancel(rest);
      rest.expire();
    }
  }

  void checkInvariants() {
    Invariant.holds(resting.size() <= maxResting, "parked messages are bounded");
    for (Rest rest : resting) {
      Invariant.holds(rest.isSet(), "a parked message has a deadline");
    }
  }

  private final class Rest extends Deadline {
    private final RoutedMessage journey;

    Rest(RoutedMessage journey) {
      this.journey = journey;
    }

    @Override
    protected void expire() {
      resting.remove(this);
      proceed(journey);
    }
  }
}
