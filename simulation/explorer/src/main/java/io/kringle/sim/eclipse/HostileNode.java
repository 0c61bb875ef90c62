package io.kringle.sim.eclipse;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage;
import io.kringle.ring.membership.RingMessage.JoinRefused;
import io.kringle.ring.membership.RingMessage.JoinReply;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.Acks;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.NearestReply;
import io.kringle.routing.messages.RoutingMessage.NearestRequest;
import io.kringle.routing.messages.RoutingMessage.SignedNearestReply;
import io.kringle.routing.messages.RoutingMessage.SignedNearestRequest;
import io.kringle.sim.overlay.OverlayNode;
import java.util.List;
import java.util.function.Function;

/**
 * A simulated attacker that maintains the ring correctly, so that its neighbours keep it, but
 * sabotages key lookups once the attack starts.
 */
final class HostileNode implements Inbound {

  private final World world;
  private final OverlayNode node;
  private final AttackStrategy strategy;
  private final ColludingNodes colluders;
  private final Id ringId;
  private final boolean isPressing;
  private boolean isHostile;

  /**
   * Creates a node that behaves correctly. With {@code isPressing}, it joins even if it is refused.
   */
  HostileNode(
      World world,
      OverlayNode node,
      AttackStrategy strategy,
      ColludingNodes colluders,
      Id ringId,
      boolean isPressing) {
    this.isPressing = isPressing;
    this.world = world;
    this.ringId = ringId;
    this.node = node;
    this.strategy = strategy;
    this.colluders = colluders;
  }

  /**
   * Starts the attack. A misrouting node first reports a latency of one microsecond to every honest
   * node, to get into the routing tables.
   */
  void turn() {
    isHostile = true;
    if (strategy != AttackStrategy.DROP) {
      colluders.victims().forEach(victim -> world.send(victim, new RoutingMessage.EntryAdded(1)));
    }
  }

  @Override
  public void received(Peer from, Message message) {
    if (!isHostile) {
      node.received(from, isPressing && message instanceof JoinRefused ? pressIn() : message);
    } else if (message instanceof Hop hop) {
      world.send(from, new Acks(List.of(hop.sequence())));
      misroute(hop);
    } else if (message instanceof NearestRequest request) {
      answer(from, request.key(), named -> new NearestReply(request.sequence(), named));
    } else if (message instanceof SignedNearestRequest request) {
      answer(from, request.key(), named -> signed(request.sequence(), named));
    } else if (message instanceof RingMessage.JoinRequest request
        && colluders.isNewcomer(request.joiner())) {
      mislead(request.joiner(), neighbours -> new JoinReply(ringId, neighbours, List.of()));
    } else if (!(message instanceof RingMessage && colluders.isNewcomer(from))) {
      node.received(from, message);
    } else if (message instanceof RingMessage.Probe) {
      mislead(from, neighbours -> new RingMessage.ProbeReply(true, neighbours, ""));
    }
  }

  /** Presents other attackers as the neighbours of a node that joins during the attack. */
  private void mislead(Peer newcomer, Function<List<Peer>, Message> reply) {
    if (strategy != AttackStrategy.DROP) {
      world.send(newcomer, reply.apply(colluders.nearest(newcomer.id(), AttackStrategy.NAMED)));
    }
  }

  /** Treats the node that refused the join as a neighbour. */
  private Message pressIn() {
    return new JoinReply(ringId, List.of(), List.of());
  }

  private void answer(Peer from, Id key, Function<List<Peer>, Message> reply) {
    List<Peer> named = strategy.named(key, colluders);
    if (!named.isEmpty()) {
      world.send(from, reply.apply(named));
    }
  }

  private Message signed(long sequence, List<Peer> named) {
    return new SignedNearestReply(
        sequence,
        colluders.withSignature(node.ring().self()),
        named.stream().map(colluders::withSignature).toList());
  }

  /** Forwards a lookup to the colluder nearest to the key, which claims to own the key. */
  private void misroute(Hop hop) {
    Peer nearest = colluders.nearest(hop.key(), 1).get(0);
    if (strategy != AttackStrategy.DROP && !nearest.equals(node.ring().self())) {
      world.send(nearest, hop);
    }
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    node.unreachable(peer, reason);
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    node.contactFailed(endpoint, reason);
  }
}
