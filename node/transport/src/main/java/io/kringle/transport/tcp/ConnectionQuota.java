package io.kringle.transport.tcp;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.kringle.common.KeyedRateLimiter;
import io.kringle.common.access.Grant;
import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.ConnectionPolicy;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.tunnel.TunnelServer;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Limits the number of connections. The {@link ConnectionPolicy} chooses the open connections with
 * members. Leaves and members of common arcs are <em>pinned</em>, and are always admitted.
 *
 * <p>Connections that are being dialled or closed may exceed the limit by as many as there may be
 * handshakes. Beyond that, a closing one is aborted for a new one. Accepted connections in their
 * handshake have a separate limit, and so have those of clients: members and clients never displace
 * each other.
 */
final class ConnectionQuota {
  /** Handshakes are limited per address, because each costs milliseconds of CPU time. */
  static final int HANDSHAKE_BURST = 100;

  static final int HANDSHAKES_PER_SECOND = 50;

  /** The reason for declining an optional connection, which is routine in a large ring. */
  static final String DECLINED = "connection limit reached, use a relay";

  final ConnectionPolicy policy;
  private final TcpConfig config;
  private final Collection<Connection> connections;
  private final Predicate<Connection> isIdle;
  private final Consumer<Connection> retire;
  private final KeyedRateLimiter<ClientNetwork> handshakeRate =
      new KeyedRateLimiter<>(HANDSHAKES_PER_SECOND, HANDSHAKE_BURST);
  private final Map<Id, Peer> pinned = new LinkedHashMap<>();
  private Supplier<Collection<Peer>> toPin = List::of;
  private Supplier<Collection<Peer>> table = List::of;

  private record Source(Optional<InetAddress> address, boolean isTunnel) {
    static Source of(Connection accepted) {
      return new Source(accepted.remote(), TunnelServer.isForwarded(accepted.channel()));
    }
  }

  /** {@code isIdle} tells whether nothing is queued, and {@code retire} closes gracefully. */
  ConnectionQuota(
      TcpConfig config,
      Collection<Connection> connections,
      Predicate<Connection> isIdle,
      Consumer<Connection> retire) {
    this.policy = new ConnectionPolicy(config.limits().maxConnections(), System.nanoTime());
    this.config = config;
    this.connections = connections;
    this.isIdle = isIdle;
    this.retire = retire;
  }

  /** Sets the sources of the pinned peers, which is polled at each tick, and of the table. */
  void prefer(Supplier<Collection<Peer>> peers, Supplier<Collection<Peer>> entries) {
    toPin = peers;
    table = entries;
    updatePinned();
  }

  void updatePinned() {
    pinned.clear();
    toPin.get().forEach(peer -> pinned.put(peer.id(), peer));
  }

  boolean isUnpinned(Id id) {
    return !pinned.containsKey(id);
  }

  Collection<Peer> pinned() {
    return pinned.values();
  }

  boolean mayBeginHandshake(InetAddress from) {
    return isExempt(from) || handshakeRate.tryTake(ClientNetwork.of(from), 1, System.nanoTime());
  }

  /**
   * Frees a slot for a handshake if necessary, by refusing the oldest handshake of the address that
   * has the most. So a flooding address displaces only itself. Clients in tunnels count apart from
   * the member that forwards them.
   */
  void beginHandshake() {
    Map<Source, List<Connection>> greeting =
        connections.stream()
            .filter(ConnectionQuota::isHalfOpen)
            .collect(groupingBy(Source::of, LinkedHashMap::new, toList()));
    int all = greeting.values().stream().mapToInt(List::size).sum();
    if (all >= config.limits().maxHandshakes()) {
      List<Connection> most =
          Collections.max(greeting.values(), Comparator.comparingInt(List::size));
      most.get(0)
          .handshake
          .refuse(
              "connection closed to make room: too many handshakes are pending, and this one was"
                  + " the oldest");
    }
  }

  /**
   * Returns why there is no capacity for another connection with a member.
   *
   * @param id the peer's id; empty if it is unknown before the handshake
   * @param from the remote address of an accepted connection
   */
  Optional<String> refusal(Optional<Id> id, Optional<InetAddress> from) {
    boolean isUnpinned = id.map(this::isUnpinned).orElse(true);
    TcpConfig.Limits limits = config.limits();
    if (isUnpinned && from.filter(this::isCrowded).isPresent()) {
      return Optional.of("limit of " + limits.maxPerAddress() + " connections per address reached");
    }
    if (isExhausted()) {
      abortOldestRetiring(ConnectionQuota::isOfMember);
    }
    return isUnpinned && isExhausted() ? Optional.of("connection limit reached") : Optional.empty();
  }

  /** Returns why an optional connection is declined by a node that has this many, if it is. */
  Optional<String> optionalRefusal(Id id, int members) {
    return isUnpinned(id) && !policy.tryAccept(members, System.nanoTime())
        ? Optional.of(DECLINED)
        : Optional.empty();
  }

  /** Whether the connections that are being dialled or closed have used up their allowance. */
  boolean isExhausted() {
    long max = (long) config.limits().maxConnections() + config.limits().maxHandshakes();
    return connections.size() >= max && count(ConnectionQuota::isOfMember) >= max;
  }

  /** Returns the members whose connections must be closed to keep the limit. */
  List<Peer> surplus() {
    updatePinned();
    Set<Id> entries = table.get().stream().map(Peer::id).collect(toSet());
    List<ConnectionPolicy.Use> open =
        connections.stream()
            .filter(connection -> connection.isOpen() && isOfMember(connection))
            .map(it -> new ConnectionPolicy.Use(it.peer(), it.activity.lastUse()))
            .toList();
    return policy.surplus(open, pinned::containsKey, entries::contains);
  }

  /**
   * Like {@link #refusal}, for a client. There is no limit per address, since many clients share
   * the address of a NAT. One token may use all connections, but gives way to other tokens.
   */
  Optional<String> clientRefusal(Grant grant) {
    int max = config.limits().maxClients();
    if (count(ConnectionQuota::isOfClient) >= max) {
      abortOldestRetiring(ConnectionQuota::isOfClient);
    }
    return count(ConnectionQuota::isOfClient) < max
            || closeIdle(ConnectionQuota::isOfClient)
            || displace(grant)
        ? Optional.empty()
        : Optional.of("limit of " + max + " clients reached (kringle.transport.max-clients)");
  }

  /**
   * Closes a connection of the token that has the most, if it keeps at least as many as this one.
   */
  private boolean displace(Grant grant) {
    Map<String, List<Connection>> byToken =
        connections.stream()
            .filter(connection -> connection.isOpen() && isOfClient(connection))
            .collect(
                groupingBy(connection -> connection.grant().id(), LinkedHashMap::new, toList()));
    int own = byToken.getOrDefault(grant.id(), List.of()).size();
    Optional<Connection> newest =
        byToken.values().stream()
            .max(Comparator.comparingInt(List::size))
            .filter(most -> most.size() > own + 1)
            .map(most -> most.getLast());
    newest.ifPresent(retire);
    return newest.isPresent();
  }

  private static boolean isOfClient(Connection connection) {
    return connection.isHandshakeComplete()
        ? connection.peer().isClient()
        : connection.dialledEndpoint().filter(Endpoint::isClient).isPresent();
  }

  /** An accepted connection that is in its handshake, or has failed it, is of neither kind. */
  private static boolean isOfMember(Connection connection) {
    return (connection.isHandshakeComplete() || connection.isDialled()) && !isOfClient(connection);
  }

  /** Aborts the oldest gracefully closing connection, so that a slow peer cannot hold its slot. */
  private void abortOldestRetiring(Predicate<Connection> which) {
    for (Connection connection : connections) {
      if (connection.isRetiring() && which.test(connection)) {
        connection.fail("too many connections: closed a connection that was still shutting down");
        return;
      }
    }
  }

  private static boolean isHalfOpen(Connection connection) {
    return connection.isGreeting() && !connection.isDialled();
  }

  private boolean isExempt(InetAddress from) {
    return config.limits().exemptsLoopback() && from.isLoopbackAddress();
  }

  private boolean isCrowded(InetAddress from) {
    Predicate<Connection> fromThere =
        unpinned().and(other -> other.remote().equals(Optional.of(from)));
    return !isExempt(from)
        && count(fromThere) >= config.limits().maxPerAddress()
        && !closeIdle(fromThere);
  }

  private Predicate<Connection> unpinned() {
    return connection ->
        connection.isOpen() && isOfMember(connection) && isUnpinned(connection.peer().id());
  }

  private int count(Predicate<Connection> which) {
    return (int) connections.stream().filter(which).count();
  }

  /** Closes the longest idle connection, if any has been idle for a ping interval. */
  private boolean closeIdle(Predicate<Connection> which) {
    Connection idlest = null;
    long before = System.nanoTime() - config.timeouts().ping().toNanos();
    for (Connection connection : connections) {
      if (connection.isOpen()
          && which.test(connection)
          && isIdle.test(connection)
          && connection.activity.lastUse() - before < 0) {
        before = connection.activity.lastUse();
        idlest = connection;
      }
    }
    if (idlest != null) {
      retire.accept(idlest);
    }
    return idlest != null;
  }
}
