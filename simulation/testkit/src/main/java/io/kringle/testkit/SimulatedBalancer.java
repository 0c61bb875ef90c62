package io.kringle.testkit;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates a round-robin load balancer in front of a ring, and clients that can reach only it.
 * Each connection between such a client and a member is a tunnel through the member that the
 * balancer has picked. It stalls while that member is paused, and breaks when that member stops or
 * is cut off.
 */
public final class SimulatedBalancer {
  /** The address of the load balancer. */
  public static final Endpoint ADDRESS = new Endpoint("balancer", 7400);

  private static final long PATH_TIMEOUT = Duration.ofSeconds(2).toNanos();
  private static final long ROUND_TRIP = Duration.ofMillis(20).toNanos();

  private final Simulation simulation;
  private final Set<Endpoint> clients = new LinkedHashSet<>();

  /** The open tunnels, by the ids of client and member. */
  private final Map<List<Id>, Tunnel> tunnels = new LinkedHashMap<>();

  private int turn;

  /** {@code number} tells a tunnel from an earlier one between the same nodes. */
  private record Tunnel(
      SimulatedNode client, SimulatedNode entry, SimulatedNode member, int number) {
    List<Id> key() {
      return List.of(client.peer().id(), member.peer().id());
    }

    boolean uses(SimulatedNode node) {
      return List.of(client, entry, member).contains(node);
    }
  }

  SimulatedBalancer(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Lets a client dial only {@link #ADDRESS}, also after its restarts. */
  public void confine(Endpoint client) {
    clients.add(client);
  }

  /** Whether a node can dial only the load balancer. */
  public boolean confines(Endpoint node) {
    return clients.contains(node);
  }

  /** Whether the messages between two nodes use a tunnel. */
  boolean connects(Peer one, Peer other) {
    return !clients.isEmpty()
        && one.isClient() != other.isClient()
        && confines((one.isClient() ? one : other).endpoint());
  }

  Optional<Id> entry(Id client, Id member) {
    return Optional.ofNullable(tunnels.get(List.of(client, member)))
        .map(open -> open.entry.peer().id());
  }

  void contact(SimulatedNode client, Endpoint to, Message message) {
    Optional<SimulatedNode> entry = to.equals(ADDRESS) ? pick(client) : Optional.empty();
    if (entry.isPresent()) {
      carry(client, open(client, entry.get(), entry.get()), message);
    } else {
      simulation.schedule(
          ROUND_TRIP, client, () -> client.stack().contactFailed(to, "no route to host"));
    }
  }

  /** {@code target} is the running node with the receiver's id, at whatever address. */
  void send(SimulatedNode from, Peer to, Optional<SimulatedNode> target, Message message) {
    boolean isFromClient = from.peer().isClient();
    Id self = from.peer().id();
    Tunnel known = tunnels.get(isFromClient ? List.of(self, to.id()) : List.of(to.id(), self));
    if (known != null) {
      carry(from, known, message);
      return;
    }
    // A member without a connection asks the client to call back.
    Optional<SimulatedNode> entry = (isFromClient ? Optional.of(from) : target).flatMap(this::pick);
    Optional<SimulatedNode> member = isFromClient ? target : Optional.of(from);
    if (entry.isEmpty()) {
      simulation.schedule(
          ROUND_TRIP, from, () -> from.stack().tunnelFailed(to, "no member responds"));
    } else if (member.filter(it -> passes(entry.get(), it)).isEmpty()) {
      simulation.schedule(ROUND_TRIP, from, () -> from.connectionLost(to, "no member reaches it"));
    } else {
      carry(
          from,
          open(isFromClient ? from : target.orElseThrow(), entry.get(), member.get()),
          message);
    }
  }

  private Optional<SimulatedNode> pick(SimulatedNode client) {
    List<SimulatedNode> members =
        simulation.live().stream()
            .filter(node -> !node.peer().isClient() && passes(client, node))
            .toList();
    return members.isEmpty() ? Optional.empty() : Optional.of(members.get(turn++ % members.size()));
  }

  private Tunnel open(SimulatedNode client, SimulatedNode entry, SimulatedNode member) {
    Tunnel fresh = new Tunnel(client, entry, member, turn);
    return tunnels.computeIfAbsent(fresh.key(), key -> fresh);
  }

  private boolean passes(SimulatedNode one, SimulatedNode other) {
    Id a = one.peer().id();
    Id b = other.peer().id();
    return simulation.network().passes(a, b) && simulation.network().passes(b, a);
  }

  private void carry(SimulatedNode from, Tunnel tunnel, Message message) {
    SimulatedNode to = from == tunnel.client ? tunnel.member : tunnel.client;
    if (passes(tunnel.client, tunnel.entry) && passes(tunnel.entry, tunnel.member)) {
      simulation.deliverThrough(from, tunnel.entry, to, message, () -> isOpen(tunnel));
    } else {
      simulation.at(Duration.ofNanos(PATH_TIMEOUT), () -> close(tunnel, "the path is dead"));
    }
  }

  private boolean isOpen(Tunnel tunnel) {
    return tunnel.equals(tunnels.get(tunnel.key()));
  }

  /** Breaks the tunnels of a node that has stopped; {@code isSilent} as in a power cut. */
  void stopped(SimulatedNode node, boolean isSilent) {
    Duration delay = Duration.ofNanos(isSilent ? PATH_TIMEOUT : ROUND_TRIP);
    for (Tunnel tunnel : List.copyOf(tunnels.values())) {
      if (tunnel.uses(node)) {
        simulation.at(
            delay, () -> close(tunnel, isSilent ? "the path is dead" : "connection reset"));
      }
    }
  }

  /**
   * Replaces the tunnels of a node's earlier process, whose other ends may not have noticed yet.
   */
  void started(Id node) {
    List.copyOf(tunnels.values()).stream()
        .filter(tunnel -> tunnel.key().contains(node))
        .forEach(tunnel -> close(tunnel, "restarted"));
  }

  private void close(Tunnel tunnel, String reason) {
    if (tunnels.remove(tunnel.key(), tunnel)) {
      SimulatedNode client = tunnel.client;
      SimulatedNode member = tunnel.member;
      simulation.schedule(0, client, () -> client.stack().tunnelFailed(member.peer(), reason));
      simulation.schedule(0, member, () -> member.connectionLost(client.peer(), reason));
    }
  }
}
