package io.kringle.testkit;

import static java.util.stream.Collectors.toSet;

import io.kringle.ring.ConnectionPolicy;
import io.kringle.ring.Id;
import io.kringle.ring.IdMaps;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a node's connections to others, under the real transport's {@link ConnectionPolicy}. A
 * connection opens and closes at both ends at once, and schedules no event, so a run that stays
 * below the limit is the same as one without a limit. Only a declined dial takes time.
 */
final class SimulatedConnections {
  private static final long IDLE_TIMEOUT = ConnectionPolicy.IDLE_TIMEOUT.toNanos();

  /** Idle connections are looked for this often, as in the real transport. */
  private static final long TICK = 1_000_000_000;

  private final Host node;
  private final ConnectionPolicy policy;
  private final NavigableMap<Id, Connection> connections = new TreeMap<>();

  /** The messages that wait for a dial that will be declined. */
  private final Map<Id, List<Message>> unsent = new HashMap<>();

  private Supplier<Collection<Peer>> pinned = List::of;
  private Supplier<Collection<Peer>> table = List::of;
  private long nextTick;
  private long handshakes;

  /** One instance of a node, as its connections see it. */
  interface Host {
    Id id();

    long now();

    /** Returns the node's connections, if they are limited. */
    @Nullable SimulatedConnections limited();

    /** Closes this end of a connection gracefully. */
    void release(Id peer);

    void afterRoundTrip(Id peer, Runnable step);

    void declined(Peer member, List<Message> unsent);
  }

  /** One end of a connection. Without {@code other}, it is a dial that gets no response. */
  private static final class Connection {
    final Peer peer;
    final @Nullable Host other;
    long lastUse;

    Connection(Peer peer, @Nullable Host other, long lastUse) {
      this.peer = peer;
      this.other = other;
      this.lastUse = lastUse;
    }
  }

  SimulatedConnections(Host node, int max) {
    this.node = node;
    this.policy = new ConnectionPolicy(max, node.now());
  }

  void prefer(Supplier<Collection<Peer>> pinnedPeers, Supplier<Collection<Peer>> entries) {
    pinned = pinnedPeers;
    table = entries;
  }

  long handshakes() {
    return handshakes;
  }

  int open() {
    return (int) current().values().stream().filter(it -> it.other != null).count();
  }

  private NavigableMap<Id, Connection> current() {
    long now = node.now();
    if (now >= nextTick) {
      nextTick = now + TICK;
      connections.values().removeIf(connection -> now - connection.lastUse > IDLE_TIMEOUT);
    }
    return connections;
  }

  boolean isConnected(Id peer) {
    return current().containsKey(peer) || unsent.containsKey(peer);
  }

  boolean mayConnect(Id member) {
    return policy.mayDial(member, current().size() + unsent.size(), node.now());
  }

  List<Peer> around(Id key, Predicate<Peer> usable) {
    return IdMaps.around(current(), key, it -> it.other != null && usable.test(it.peer)).stream()
        .map(connection -> connection.peer)
        .toList();
  }

  /** Dials an optional connection. {@code target} is null if the dial reaches no node. */
  void connect(Peer member, @Nullable Host target) {
    policy.dialled(node.now());
    SimulatedConnections other = target == null ? null : target.limited();
    if (other != null && !other.accepts(node.id())) {
      handshakes++;
      List<Message> waiting = new ArrayList<>();
      unsent.put(member.id(), waiting);
      Runnable decline =
          () -> {
            unsent.remove(member.id());
            policy.declined(member.id(), node.now());
            node.declined(member, waiting);
          };
      node.afterRoundTrip(member.id(), decline);
    }
  }

  private boolean accepts(Id dialler) {
    return isConnected(dialler)
        || policy.tryAccept(connections.size(), node.now())
        || ids(pinned).contains(dialler);
  }

  /** Keeps a message if the dial to its receiver will be declined, and returns whether it has. */
  boolean holds(Peer to, Message message) {
    List<Message> waiting = unsent.get(to.id());
    return waiting != null && waiting.add(message);
  }

  /** Notes a message that this node sends. {@code target} is null if it reaches no node. */
  void sent(Peer to, @Nullable Host target) {
    Connection before = current().get(to.id());
    if (target == null && before != null) {
      before.lastUse = node.now();
    } else if (use(to, target)) {
      handshakes++;
    }
  }

  /** Notes a message in either direction, and returns whether it has opened a connection. */
  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  boolean use(Peer peer, @Nullable Host other) {
    if (peer.isClient() || other == node) {
      return false;
    }
    Connection before = current().get(peer.id());
    if (before != null && before.other == other) {
      before.lastUse = node.now();
      return false;
    }
    connections.put(peer.id(), new Connection(peer, other, node.now()));
    if (policy.isExceeded(connections.size())) {
      trim();
    }
    return true;
  }

  private void trim() {
    List<ConnectionPolicy.Use> open =
        connections.values().stream()
            .filter(connection -> connection.other != null)
            .map(connection -> new ConnectionPolicy.Use(connection.peer, connection.lastUse))
            .toList();
    for (Peer surplus : policy.surplus(open, ids(pinned)::contains, ids(table)::contains)) {
      Connection closed = connections.get(surplus.id());
      node.release(surplus.id());
      if (closed != null && closed.other != null) {
        closed.other.release(node.id());
      }
    }
  }

  private static Set<Id> ids(Supplier<Collection<Peer>> peers) {
    return peers.get().stream().map(Peer::id).collect(toSet());
  }

  void closed(Id peer) {
    connections.remove(peer);
  }
}
