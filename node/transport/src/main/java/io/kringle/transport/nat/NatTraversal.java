package io.kringle.transport.nat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.transport.nat.NatMessage.Accepted;
import io.kringle.transport.nat.NatMessage.Connect;
import io.kringle.transport.nat.NatMessage.Incoming;
import io.kringle.transport.nat.NatMessage.PunchAnswer;
import io.kringle.transport.nat.NatMessage.PunchOffer;
import io.kringle.transport.nat.NatMessage.PunchSync;
import io.kringle.transport.nat.NatMessage.Request;
import io.kringle.transport.nat.NatMessage.Response;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds and connects to nodes behind a NAT or firewall, and relays their traffic. Each node has
 * one. It sends nothing and sets no timer in a ring whose nodes can all be dialled. Not
 * thread-safe.
 *
 * <p>At most 1 024 lookups and 1 024 connection attempts run at once; more fail with {@code
 * OVERLOADED}.
 */
public final class NatTraversal implements NodeLookup {
  private static final int MAX_CONCURRENT = 1024;

  private final NatContext context;
  private final PublicAddress address;
  private final Reservations reservations;
  private final Circuits circuits;
  private final Relay relay;
  private final HolePunching punching;
  private final Map<Id, Attempt> attempts = new LinkedHashMap<>();
  private int lookups;
  private long relayedPaths;
  private long punchedPaths;
  private long failedConnects;

  private record Attempt(PathSearch search, Consumer<Result<PathKind>> done) {}

  /**
   * Creates the traversal of a node that has not joined its ring.
   *
   * @param members supplies the members that the node knows, in any order
   */
  public NatTraversal(
      World world,
      RingView ring,
      Supplier<? extends Collection<Peer>> members,
      NatConfig config,
      RelayConfig limits) {
    context = new NatContext(world, ring, config, members);
    address = new PublicAddress(context);
    reservations = new Reservations(context, address);
    circuits = new Circuits(context, limits);
    relay = new Relay(context, limits, circuits);
    punching = new HolePunching(context, address);
    if (!ring.self().endpoint().isDialable()) {
      ring.listen(
          new RingListener() {
            @Override
            public void joined() {
              reservations.renew();
            }
          });
    }
  }

  /** Gives this node sockets, before it joins. Without them it can only look up and be found. */
  public void attach(PathSockets sockets) {
    context.attach(sockets);
  }

  @Override
  public void find(Id id, Consumer<Result<Peer>> done) {
    if (lookups >= MAX_CONCURRENT) {
      later(() -> done.accept(overloaded("lookups")));
      return;
    }
    lookups++;
    Consumer<Result<Peer>> ended =
        result -> {
          lookups--;
          done.accept(result);
        };
    NodeSearch search =
        new NodeSearch(
            context, id, Optional.empty(), at -> ended.accept(at.map(NodeSearch.Location::node)));
    later(() -> relay.find(id).ifPresentOrElse(it -> ended.accept(Result.ok(it)), search::advance));
  }

  /** Returns whether {@link #find} needs no message for an id. */
  public boolean knows(Id id) {
    return relay.find(id).isPresent();
  }

  /**
   * Opens a path to a peer that has none. A second call for the same peer starts afresh, and both
   * calls get its result.
   *
   * @param hints addresses to try before any lookup
   * @param done runs once, in a later step; fails with {@code NOT_FOUND} or {@code UNAVAILABLE}
   */
  public void connect(Peer peer, List<Endpoint> hints, Consumer<Result<PathKind>> done) {
    Attempt earlier = attempts.remove(peer.id());
    if (earlier != null) {
      earlier.search.stop();
    } else if (attempts.size() >= MAX_CONCURRENT) {
      later(() -> done.accept(overloaded("connection attempts")));
      return;
    }
    Consumer<Failure> failed =
        failure -> {
          failedConnects++;
          end(peer, Result.failed(failure));
        };
    PathSearch search = new PathSearch(context, address, peer, hints, failed);
    attempts.put(
        peer.id(), new Attempt(search, earlier == null ? done : earlier.done.andThen(done)));
    if (context.self().endpoint().isDialable() && context.path(peer.id()).isPresent()) {
      // The transport wants a second connection, with TLS. The first one can carry the call.
      context.world.send(peer, new Incoming(context.self(), Optional.empty(), List.of()));
    }
    search.start();
  }

  private void end(Peer peer, Result<PathKind> result) {
    Attempt attempt = attempts.remove(peer.id());
    if (attempt != null) {
      attempt.search.stop();
      attempt.done.accept(result);
    }
  }

  private void later(Runnable task) {
    context.world.after(Duration.ZERO, task);
  }

  private static <T> Result<T> overloaded(String what) {
    return Result.failed(
        Failure.Kind.OVERLOADED, MAX_CONCURRENT + " " + what + " are in progress; retry later");
  }

  /** Reports that a link has a new current connection, whoever dialled. */
  public void pathOpened(Peer peer, PathKind kind) {
    relayedPaths += kind == PathKind.RELAYED ? 1 : 0;
    punchedPaths += kind == PathKind.PUNCHED ? 1 : 0;
    punching.pathOpened(peer, kind);
    if (context.self().endpoint().isUnreachableMember() && !context.ring.isActive()) {
      // The response to a join request comes from a member that the joining node has not dialled.
      later(() -> reservations.met(peer));
    }
    end(peer, Result.ok(kind));
  }

  /** Handles a message, as one step. */
  public void received(Peer from, NatMessage message) {
    if (message instanceof Request request) {
      relay.received(from, request);
    } else if (message instanceof Response response) {
      context.responded(from, response);
    } else if (message instanceof Incoming incoming) {
      called(from, incoming);
    } else if (message instanceof PunchOffer offer) {
      punching.offered(from, offer);
    } else if (message instanceof PunchAnswer answer) {
      punching.answered(from, answer);
    } else if (message instanceof PunchSync sync) {
      punching.synchronize(from, sync);
    }
  }

  /** Ignores failures, because the caller retries. */
  private void called(Peer member, Incoming call) {
    if (!context.hasSockets()
        || !member.endpoint().isDialable()
        || context.self().endpoint().isDialable()) {
      return;
    }
    // Dials are limited for each caller, and a stranger could name any number of callers. A node
    // that is still joining cannot tell strangers from members.
    if (context.ring.isActive() && !context.isOfOwnRing(member)) {
      return;
    }
    Peer caller = call.caller();
    if (call.ticket().isPresent()) {
      context.sockets().joinCircuit(caller.id(), member.endpoint(), call.ticket().get(), why -> {});
    } else if (caller.endpoint().isDialable()) {
      context
          .candidates
          .admitAdvertised(caller)
          .forEach(to -> context.sockets().callBack(caller.id(), to));
    } else {
      context
          .candidates
          .admit(caller.id(), call.addresses())
          .forEach(to -> context.sockets().dial(caller.id(), to, why -> {}));
    }
  }

  /** Reports a lost connection or a failed dial. */
  public void unreachable(Peer peer, String reason) {
    relay.unreachable(peer);
    address.unreachable(peer);
    context.unreachable(peer, reason);
    reservations.unreachable(peer);
  }

  /** The permission to open one end of a circuit at a relay. */
  public record Ticket(Endpoint relay, Id id) {}

  /** Calls a peer for a circuit beside its link. {@code done} runs once, in a later step. */
  public void requestCircuit(Id peer, Consumer<Result<Ticket>> done) {
    Consumer<Result<NodeSearch.Location>> located =
        result -> result.proceed(done, at -> call(peer, at.relay(), done));
    later(new NodeSearch(context, peer, Optional.empty(), located)::advance);
  }

  private void call(Id peer, Peer relay, Consumer<Result<Ticket>> done) {
    // A response without a ticket fails when the relay refuses this one.
    Function<Accepted, Ticket> ticket =
        it -> new Ticket(relay.endpoint(), it.ticket().orElse(Id.ZERO));
    context.ask(
        relay,
        number -> new Connect(number, peer, true, List.of()),
        Accepted.class,
        accepted -> done.accept(accepted.map(ticket)));
  }

  /** Uses up a ticket at this relay; empty if it is unknown, used or expired. */
  public Optional<Circuit> redeem(Id ticket) {
    return circuits.redeem(ticket);
  }

  /** Frees a circuit that {@link #redeem} returned. Idempotent. */
  public void circuitClosed(Circuit circuit) {
    circuits.closed(circuit);
  }

  /** Returns the members that hold this node's reservations; their connections must stay open. */
  public List<Peer> relays() {
    return reservations.relays();
  }

  /** Returns the addresses at which a peer may try to dial this node. */
  public List<Endpoint> addresses() {
    return address.dialable();
  }

  /** Returns the address on which two members agree. */
  public Optional<Endpoint> publicAddress() {
    return address.agreed();
  }

  /** Whether two members could dial this node back. */
  public boolean isReachable() {
    return address.isReachable();
  }

  public NatStats stats() {
    return new NatStats(
        relays().size(),
        relayedPaths,
        punching.attempts(),
        punchedPaths,
        failedConnects,
        relay.reservations(),
        circuits.size(),
        relay.refusals());
  }

  /** Throws an {@link IllegalStateException} if an invariant is violated. Holds between steps. */
  public void checkInvariants() {
    relay.checkInvariants();
  }
}
