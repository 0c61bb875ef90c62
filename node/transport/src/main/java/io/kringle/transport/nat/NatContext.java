package io.kringle.transport.nat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.transport.nat.NatMessage.Refused;
import io.kringle.transport.nat.NatMessage.Request;
import io.kringle.transport.nat.NatMessage.Response;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds what the parts of NAT traversal share: the node's environment and its pending requests. */
final class NatContext {
  final World world;
  final RingView ring;
  final NatConfig config;
  final AddressCandidates candidates;
  private final Supplier<? extends Collection<Peer>> members;

  /** Bounded by the searches, connection attempts and reservations, which are bounded. */
  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  private long lastRequest;
  private @Nullable PathSockets sockets;

  private record Pending(Id member, Timer timeout, Consumer<Result<Response>> done) {}

  NatContext(
      World world, RingView ring, NatConfig config, Supplier<? extends Collection<Peer>> members) {
    this.world = world;
    this.ring = ring;
    this.config = config;
    this.members = members;
    this.candidates = new AddressCandidates(world);
  }

  Peer self() {
    return ring.self();
  }

  void attach(PathSockets attached) {
    sockets = attached;
  }

  /** Returns false in a simulation in which every node can reach every other. */
  boolean hasSockets() {
    return sockets != null;
  }

  PathSockets sockets() {
    if (sockets == null) {
      throw new IllegalStateException("NAT traversal has no sockets");
    }
    return sockets;
  }

  Optional<PathSockets.Path> path(Id peer) {
    return sockets == null ? Optional.empty() : sockets.path(peer);
  }

  boolean isOfOwnRing(Peer peer) {
    // A neighbour's connection may date from its join, when its handshake named no ring.
    return sockets == null
        || ring.leafSet().find(peer.id()).filter(peer::equals).isPresent()
        || path(peer.id()).filter(PathSockets.Path::ownRing).isPresent();
  }

  /** Returns the other members that can be dialled, known or given, the closest to an id first. */
  Stream<Peer> closest(Id id, Collection<Peer> more) {
    Map<Id, Peer> all = new LinkedHashMap<>();
    // The given members count even if they seem dead: after its NAT has dropped all connections,
    // a client takes every member for dead.
    Stream.concat(more.stream(), members.get().stream().filter(peer -> !ring.isFailed(peer.id())))
        .filter(peer -> peer.endpoint().isDialable())
        .forEach(peer -> all.putIfAbsent(peer.id(), peer));
    all.remove(self().id());
    return all.values().stream().sorted(Comparator.comparing(peer -> peer.id().distanceTo(id)));
  }

  <R extends Response> void ask(
      Peer member, LongFunction<Request> request, Class<R> type, Consumer<Result<R>> done) {
    ask(member, request, type, config.requestTimeout(), done);
  }

  /** Sends a request once. {@code done} runs once, in a later step. */
  <R extends Response> void ask(
      Peer member,
      LongFunction<Request> request,
      Class<R> type,
      Duration timeout,
      Consumer<Result<R>> done) {
    long number = ++lastRequest;
    Timer timer =
        world.after(
            timeout,
            () -> end(number, Result.failed(Failure.Kind.TIMEOUT, member + " did not respond")));
    pending.put(
        number,
        new Pending(
            member.id(), timer, result -> done.accept(result.then(r -> cast(member, r, type)))));
    world.send(member, request.apply(number));
  }

  private static <R> Result<R> cast(Peer member, Response response, Class<R> type) {
    if (type.isInstance(response)) {
      return Result.ok(type.cast(response));
    }
    String reason = response instanceof Refused refused ? refused.reason() : "a wrong response";
    return Result.failed(Failure.Kind.REFUSED, member + " refused: " + reason);
  }

  void responded(Peer from, Response response) {
    Pending request = pending.get(response.request());
    if (request != null && request.member.equals(from.id())) {
      end(response.request(), Result.ok(response));
    }
  }

  void unreachable(Peer member, String reason) {
    pending.entrySet().stream()
        .filter(entry -> entry.getValue().member.equals(member.id()))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(
            number -> end(number, Result.failed(Failure.Kind.UNAVAILABLE, member + ": " + reason)));
  }

  private void end(long number, Result<Response> result) {
    Pending request = pending.remove(number);
    if (request != null) {
      request.timeout.cancel();
      request.done.accept(result);
    }
  }
}
