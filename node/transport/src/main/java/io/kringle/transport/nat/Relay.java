package io.kringle.transport.nat;

import io.kringle.common.Invariant;
import io.kringle.common.KeyedRateLimiter;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.Accepted;
import io.kringle.transport.nat.NatMessage.Connect;
import io.kringle.transport.nat.NatMessage.DialBack;
import io.kringle.transport.nat.NatMessage.DialledBack;
import io.kringle.transport.nat.NatMessage.Find;
import io.kringle.transport.nat.NatMessage.Found;
import io.kringle.transport.nat.NatMessage.Incoming;
import io.kringle.transport.nat.NatMessage.Observe;
import io.kringle.transport.nat.NatMessage.Observed;
import io.kringle.transport.nat.NatMessage.Refused;
import io.kringle.transport.nat.NatMessage.Request;
import io.kringle.transport.nat.NatMessage.Reserve;
import io.kringle.transport.nat.NatMessage.Reserved;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Helps nodes behind a NAT: looks them up, relays their connections, and checks their addresses.
 * Each peer may make 100 requests a second, after a burst of 400.
 */
final class Relay {
  private static final int RATE = 100;
  private static final int BURST = 400;
  private static final int DIAL_BACK_COST = 200;
  private static final int MAX_DIAL_BACKS = 32;
  private static final int MAX_JOINING = 16;
  private static final String STRANGER = "a member relays only for the nodes of its own ring";

  private final NatContext context;
  private final RelayConfig config;
  private final Circuits circuits;
  private final Map<Id, Reservation> reservations = new LinkedHashMap<>();
  private final KeyedRateLimiter<Id> rates = new KeyedRateLimiter<>(RATE, BURST);
  private int dialBacks;
  private long refusals;

  private record Reservation(Peer node, List<Endpoint> addresses, long until, boolean joining) {}

  Relay(NatContext context, RelayConfig config, Circuits circuits) {
    this.context = context;
    this.config = config;
    this.circuits = circuits;
  }

  void received(Peer from, Request request) {
    if (!rates.tryTake(
        from.id(), request instanceof DialBack ? DIAL_BACK_COST : 1, context.world.now())) {
      refuse(from, request, "more than " + RATE + " requests a second");
    } else if (!context.ring.isActive() || !context.self().endpoint().isDialable()) {
      refuse(from, request, "this node is not a member that can be dialled");
    } else if (request instanceof Reserve reserve) {
      reserve(from, reserve);
    } else if (!context.isOfOwnRing(from) && !(request instanceof Observe)) {
      refuse(from, request, STRANGER);
    } else if (request instanceof Find find) {
      Id target = find.target();
      List<Endpoint> addresses = reservation(target).map(Reservation::addresses).orElse(List.of());
      context.world.send(from, new Found(find.request(), find(target), addresses, closest(target)));
    } else if (request instanceof Connect call) {
      call(from, call);
    } else if (request instanceof DialBack dialBack) {
      dialBack(from, dialBack);
    } else {
      context.world.send(from, new Observed(request.request(), observed(from)));
    }
  }

  /** Returns a node that is this one, a neighbour that can be dialled, or has a reservation. */
  Optional<Peer> find(Id id) {
    if (id.equals(context.self().id())) {
      return Optional.of(context.self());
    }
    return reservation(id)
        .map(Reservation::node)
        .or(() -> context.ring.leafSet().find(id).filter(leaf -> leaf.endpoint().isDialable()));
  }

  private List<Peer> closest(Id id) {
    return context.closest(id, List.of()).limit(NatMessage.CLOSEST).toList();
  }

  private Optional<Endpoint> observed(Peer peer) {
    return context
        .path(peer.id())
        .filter(path -> path.kind() != PathKind.RELAYED)
        .map(PathSockets.Path::remote);
  }

  private Optional<Reservation> reservation(Id id) {
    return Optional.ofNullable(reservations.get(id)).filter(this::isValid);
  }

  /** Requires a connection, because passing a call to the node must not need a call itself. */
  private boolean isValid(Reservation reservation) {
    return reservation.until - context.world.now() > 0
        && (!context.hasSockets() || context.path(reservation.node.id()).isPresent());
  }

  private void reserve(Peer from, Reserve reserve) {
    // A joining member has no ring yet, but must receive the response to its join request. Its
    // reservation lets members ask it to dial them; it gets no circuit.
    boolean joining = !context.isOfOwnRing(from);
    reservations.remove(from.id());
    boolean mayBeJoining = from.endpoint().isUnreachableMember();
    if (joining && (!mayBeJoining || joining() >= MAX_JOINING)) {
      refuse(from, reserve, STRANGER);
    } else if (reservations.size() >= config.maxReservations()
        && reservations() >= config.maxReservations()) {
      refuse(from, reserve, "no more reservations are allowed (relay.max-reservations)");
    } else {
      long until = context.world.now() + Duration.ofMillis(reserve.millis()).toNanos();
      reservations.put(from.id(), new Reservation(from, reserve.addresses(), until, joining));
      context.world.send(from, new Reserved(reserve.request(), observed(from), closest(from.id())));
    }
  }

  private long joining() {
    return reservations.values().stream().filter(each -> each.joining && isValid(each)).count();
  }

  private void call(Peer from, Connect call) {
    Optional<Peer> target = reservation(call.target()).map(Reservation::node);
    if (target.isEmpty() || !context.hasSockets()) {
      refuse(from, call, "node " + call.target() + " has no reservation");
    } else if (!call.circuit()) {
      context.world.send(target.get(), new Incoming(from, Optional.empty(), call.addresses()));
      context.world.send(from, new Accepted(call.request(), Optional.empty()));
    } else if (!context.isOfOwnRing(target.get())) {
      refuse(from, call, STRANGER);
    } else {
      circuits
          .refusal(from.id(), call.target())
          .ifPresentOrElse(
              reason -> refuse(from, call, reason), () -> open(from, call, target.get()));
    }
  }

  private void open(Peer from, Connect call, Peer target) {
    List<Id> tickets = circuits.open(from.id(), target.id());
    context.world.send(target, new Incoming(from, Optional.of(tickets.get(0)), List.of()));
    context.world.send(from, new Accepted(call.request(), Optional.of(tickets.get(1))));
  }

  /** Dials only the host that asks, so that nobody can direct a member at a third party. */
  private void dialBack(Peer from, DialBack request) {
    Optional<Endpoint> source = observed(from);
    if (source.isEmpty() || dialBacks >= MAX_DIAL_BACKS) {
      refuse(from, request, "this member cannot dial back now");
      return;
    }
    dialBacks++;
    context
        .sockets()
        .dialBack(
            from.id(),
            new Endpoint(source.get().host(), request.port()),
            reached -> {
              dialBacks--;
              if (context.path(from.id()).isPresent()) {
                context.world.send(from, new DialledBack(request.request(), reached));
              }
            });
  }

  private void refuse(Peer from, Request request, String reason) {
    refusals++;
    context.world.report(Event.of("relay-refused").with(from).with("reason", reason));
    context.world.send(from, new Refused(request.request(), reason));
  }

  void unreachable(Peer peer) {
    // The peer may have replaced the lost connection already.
    if (context.path(peer.id()).isEmpty()) {
      reservations.remove(peer.id());
    }
  }

  /** Drops the reservations that have ended, and returns the number of the others. */
  int reservations() {
    reservations.values().removeIf(reservation -> !isValid(reservation));
    return reservations.size();
  }

  long refusals() {
    return refusals;
  }

  void checkInvariants() {
    Invariant.holds(
        reservations.size() <= config.maxReservations(), "the relay has too many reservations");
    circuits.checkInvariants();
  }
}
