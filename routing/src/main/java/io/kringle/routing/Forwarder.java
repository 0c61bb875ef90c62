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
 * Carries messages one hop further: sees what the hook says, chooses the next hop, and another one
 * when the first does not take the message over.
 *
 * <p>A silent node on the way is passed by at once. A silent owner is not: it may live, and any
 * other node that took the message would not be the owner. It is sent the message again, until it
 * acknowledges it or the ring has found it dead; in between the message rests, as does one that has
 * nowhere to go, and is looked at again when the leaves change. Its origin has a copy then ({@link
 * OriginRetransmitter}). A node that has said that a request is with its handler is to its origin
 * what a silent owner is, even when another node owns the key by now: it alone is sent the request
 * again, until the ring has found it dead.
 *
 * <p>Invariant: at most {@code maxResting} messages rest, each until its deadline or the next
 * change.
 */
final class Forwarder {
  /** More hops than any ring needs: a message that has made so many goes in circles. */
  static final int MAX_HOPS = 32;

  /**
   * How long a message that meets with trouble is kept going at one node: several times what it
   * takes the ring to find an owner dead.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Nodes passed by for one message before it rests and starts over. */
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

  /**
   * Starts a message that begins here. Handlers and hooks are called in a later step, never within
   * the call.
   */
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

  /** Starts a request to one peer. */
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
   * Takes a hop over, or refuses it if there is nothing that this node could do with it. A request
   * that was with a handler here goes no further, even when another node owns its key by now.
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

  /** A request that came straight from its origin may be acknowledged by its answer. */
  private void oweAtTheEnd(Peer from, Hop hop) {
    if (hop.kind() == Kind.ASK && from.id().equals(hop.origin().id())) {
      acknowledgements.oweUnlessAnswered(from, hop.sequence());
    } else {
      acknowledgements.owe(from, hop.sequence());
    }
  }

  /** A node has not acknowledged a message in time, or the connection to it was lost. */
  void silent(RoutedMessage journey, Peer peer) {
    detour(journey, peer, true);
  }

  /** A node can do nothing with a message now. */
  void refused(RoutedMessage journey, Peer peer) {
    detour(journey, peer, false);
  }

  private void detour(RoutedMessage journey, Peer peer, boolean mayHaveBeenLost) {
    journey.await(null);
    // A request to one peer has no other way; its origin asks again.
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

  /** Whether a message is to be kept going; if not, it is lost here. */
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
      // As of a handler: what a hook throws is the failure of this one message.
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
    Invariant.holds(resting.size() <= maxResting, "resting messages are bounded");
    for (Rest rest : resting) {
      Invariant.holds(rest.isSet(), "a resting message has a deadline");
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
