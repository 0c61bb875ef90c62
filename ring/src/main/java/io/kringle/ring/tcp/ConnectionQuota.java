package io.kringle.ring.tcp;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Bounds the number of connections. Leaves and members of common arcs are <em>kept</em>: a quarter
 * of all connections is reserved for them, and none of theirs is closed for a stranger's. Strangers
 * make room for each other: the one idle for longest is closed first; while none is idle, the next
 * is refused. One that is being closed in order counts until it is closed, and is closed at once
 * where there would be too many otherwise. Connections that have not shaken hands are counted by
 * themselves, and of them the oldest goes first of the address that has most.
 */
final class ConnectionQuota {
  private static final int RESERVED_PART = 4;

  private final TcpConfig config;
  private final Collection<Connection> connections;
  private final Closing closing;
  private final HandshakeRate rate = new HandshakeRate();
  private Map<Id, Peer> kept = new LinkedHashMap<>();

  /** Closes connections for this class. */
  interface Closing {
    /** Whether nothing waits to be sent over it. */
    boolean isIdle(Connection connection);

    /** Closes it in order. */
    void part(Connection connection);
  }

  /**
   * ConnectionQuota for a transport's connections.
   *
   * @param connections all there are, the oldest first
   */
  ConnectionQuota(TcpConfig config, Collection<Connection> connections, Closing closing) {
    this.config = config;
    this.connections = connections;
    this.closing = closing;
  }

  /** Sets the peers that are kept. */
  void keep(Collection<Peer> peers) {
    Map<Id, Peer> next = new LinkedHashMap<>();
    peers.forEach(peer -> next.put(peer.id(), peer));
    kept = next;
  }

  boolean isStranger(Id id) {
    return !kept.containsKey(id);
  }

  /** The peer of this id, if it is kept. */
  Optional<Peer> kept(Id id) {
    return Optional.ofNullable(kept.get(id));
  }

  /** Whether an address may begin one more handshake. */
  boolean mayBeginHandshake(InetAddress from) {
    return isSpared(from) || rate.mayBegin(from, System.nanoTime());
  }

  /**
   * Makes room for one more handshake: if there are too many, the oldest is refused of the address
   * that has most. So one that floods this node takes the room of none but itself.
   */
  void beginHandshake() {
    Map<Optional<InetAddress>, List<Connection>> greeting =
        connections.stream()
            .filter(ConnectionQuota::isHalfOpen)
            .collect(groupingBy(Connection::remote, LinkedHashMap::new, toList()));
    int all = greeting.values().stream().mapToInt(List::size).sum();
    if (all >= config.limits().maxHandshakes()) {
      greeting.values().stream()
          .max(Comparator.comparing(List::size))
          .ifPresent(
              max ->
                  max.get(0)
                      .introduction()
                      .refuse(
                          "too many connections have not shaken hands, and this one was the"
                              + " oldest"));
    }
  }

  /**
   * Why there is no room for one more connection with a peer; empty if there is, perhaps because
   * another one was closed for it.
   *
   * @param id of the peer; empty if that is not known before the handshake
   * @param from the address that an accepted connection comes from
   */
  Optional<String> refusal(Optional<Id> id, Optional<InetAddress> from) {
    boolean isStranger = id.map(this::isStranger).orElse(true);
    TcpConfig.Limits limits = config.limits();
    if (isStranger && from.filter(this::isCrowded).isPresent()) {
      return Optional.of(
          "no more than " + limits.maxPerAddress() + " connections from one address");
    }
    if (count(connection -> !isHalfOpen(connection)) >= limits.maxConnections()) {
      hurryOldestParting();
    }
    int max = limits.maxConnections();
    max -= isStranger ? max / RESERVED_PART : 0;
    boolean isFull = count(connection -> !isHalfOpen(connection)) >= max;
    if (isFull && !closeIdle(stranger()) && (isStranger || !closeAny())) {
      return Optional.of("no room for more connections");
    }
    return Optional.empty();
  }

  /**
   * Closes the oldest connection that is being closed in order, so that a slow peer does not hold
   * its room.
   */
  private void hurryOldestParting() {
    for (Connection connection : connections) {
      if (connection.isRetiring()) {
        connection.fail("did not part before its room was needed");
        return;
      }
    }
  }

  private static boolean isHalfOpen(Connection connection) {
    return connection.isGreeting() && !connection.isDialled();
  }

  private boolean isSpared(InetAddress from) {
    return config.limits().sparesLoopback() && from.isLoopbackAddress();
  }

  private boolean isCrowded(InetAddress from) {
    Predicate<Connection> fromThere =
        stranger().and(other -> other.remote().equals(Optional.of(from)));
    return !isSpared(from)
        && count(fromThere) >= config.limits().maxPerAddress()
        && !closeIdle(fromThere);
  }

  private Predicate<Connection> stranger() {
    return connection -> connection.isOpen() && isStranger(connection.peer().id());
  }

  private int count(Predicate<Connection> which) {
    int count = 0;
    for (Connection connection : connections) {
      count += which.test(connection) ? 1 : 0;
    }
    return count;
  }

  /** Closes the connection that was unused for longest, if any was unused for a while. */
  private boolean closeIdle(Predicate<Connection> which) {
    Connection idlest = null;
    long before = System.nanoTime() - config.timeouts().ping().toNanos();
    for (Connection connection : connections) {
      if (connection.isOpen()
          && which.test(connection)
          && closing.isIdle(connection)
          && connection.lastUse() - before < 0) {
        before = connection.lastUse();
        idlest = connection;
      }
    }
    if (idlest != null) {
      closing.part(idlest);
    }
    return idlest != null;
  }

  /**
   * Makes room for a kept peer: closes a busy stranger, or else an idle connection of another kept
   * peer.
   */
  private boolean closeAny() {
    for (Connection connection : connections) {
      if (stranger().test(connection)) {
        closing.part(connection);
        return true;
      }
    }
    return closeIdle(Connection::isOpen);
  }
}
