package io.kringle.routing;

import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Links;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownMessage;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Nack;
import io.kringle.routing.messages.RoutingMessage.Relayed;
import io.kringle.routing.messages.RoutingMessage.Undeliverable;
import io.kringle.routing.table.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends a message along the Pastry route if the connection limit allows no connection to its
 * target. Each member passes it on over a connection that is open, or to a leaf. The member that
 * knows no closer one sends it to the target, and tells the origin if that fails.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A message is delivered at most once, and only to its target.
 *   <li>Only members relay, only for members, and never a {@link Links.DirectMessage}. Both ends
 *       check that.
 *   <li>A message without a route gets a connection, so none is lost for lack of one.
 * </ol>
 */
final class MessageRelay {
  /** The time that a relayed message and its acknowledgement may take, with one reroute. */
  static final Duration ROUND_TRIP = Duration.ofSeconds(2);

  /** How long after a message its origin hears of a failure, as on a connection of its own. */
  private static final Duration INTEREST = Duration.ofMinutes(1);

  /** Beyond these bounds, an origin learns of a failure from its timeouts. */
  private static final int MAX_TARGETS = 4_096;

  private static final int MAX_LAST_HOPS = 16_384;
  private static final int MAX_AVOIDED = 3;
  private static final int MAX_REASON = 320;

  private final World network;
  private final RoutingContext node;
  private final Acknowledgements acknowledgements;
  private final RouterCounters counters;
  private final ReplayWindow seen = new ReplayWindow();
  final RelayHops hops;

  /** When this node last had a message relayed to each target. */
  private final BoundedMap<Id, Long> targets = BoundedMap.lru(MAX_TARGETS);

  /** When this node last sent a message of an origin to its target. */
  private final BoundedMap<Path, Long> lastHops = BoundedMap.lru(MAX_LAST_HOPS);

  /** Null while this node neither relays nor believes relayed messages. */
  private @Nullable RelayListener listener;

  private record Path(Peer origin, Id target) {}

  /** {@code network} sends over a connection, and opens one if necessary. */
  MessageRelay(
      World network,
      RoutingContext node,
      Acknowledgements acknowledgements,
      RouterCounters counters) {
    this.network = network;
    this.node = node;
    this.acknowledgements = acknowledgements;
    this.counters = counters;
    this.hops = new RelayHops(node, this::forward);
  }

  void enable(RelayListener receiver) {
    listener = receiver;
  }

  /** Implements {@link World#send}. */
  boolean send(Peer to, Message message) {
    if (message instanceof Links.DirectMessage || !lacksConnection(to) || isNear(to.id())) {
      return network.send(to, message);
    }
    if (network.links().mayConnect(to.id())) {
      network.links().connect(to);
      return network.send(to, message);
    }
    Optional<Peer> next = node.nextHop.overConnections(to.id(), List.of());
    if (next.isEmpty()) {
      return network.send(to, message);
    }
    counters.relayed++;
    targets.put(to.id(), network.now());
    Bytes body = Bytes.of(node.codec.encode(message));
    Relayed relayed = new Relayed(0, node.ring.self(), to, node.sequences.next(), 0, body);
    return hops.send(relayed, next.get(), List.of());
  }

  private boolean lacksConnection(Peer peer) {
    return listener != null
        && !network.links().isConnected(peer.id())
        && node.ring.ownsArc()
        && !peer.isClient();
  }

  /** Whether a node is a leaf, or would be one if it were in the ring. */
  private boolean isNear(Id peer) {
    LeafSet leaves = node.ring.leafSet();
    return leaves.covers(peer) || leaves.contains(peer);
  }

  /**
   * Returns whether a silent peer may be probed, which takes a connection. A distant peer is
   * dialled only at the rate of optional connections, because under overload all of them are
   * silent; its own neighbours watch it.
   */
  boolean admitProbe(Peer peer) {
    if (!lacksConnection(peer) || isNear(peer.id())) {
      return true;
    }
    boolean mayConnect = network.links().mayConnect(peer.id());
    if (mayConnect) {
      network.links().connect(peer);
    }
    return mayConnect;
  }

  /** Whether a recent message to a peer, or the response to it, may have been relayed. */
  boolean isIndirect(Peer peer) {
    return lacksConnection(peer) || isRecent(targets.get(peer.id()), ROUND_TRIP);
  }

  private boolean isRecent(@Nullable Long at, Duration period) {
    return at != null && network.now() - at <= period.toNanos();
  }

  /** Handles a hop from a member. */
  void received(Peer from, Relayed message) {
    if (listener == null || message.origin().isClient() || message.target().isClient()) {
      return;
    }
    if (message.target().id().equals(node.ring.self().id())) {
      deliver(message, listener);
    } else if (node.ring.ownsArc()) {
      acknowledgements.owe(from, message.sequence());
      // Slow acknowledgements cause copies, which would otherwise multiply at each hop.
      if (seen.add(message.origin().id(), message.number())) {
        forward(message, List.of());
      }
    } else {
      node.world.send(from, new Nack(message.sequence()));
    }
  }

  private void deliver(Relayed relayed, RelayListener receiver) {
    Peer origin = relayed.origin();
    if (origin.id().equals(node.ring.self().id()) || !seen.add(origin.id(), relayed.number())) {
      return;
    }
    Message message;
    try {
      message = node.codec.decodeSent(relayed.body().array());
    } catch (MalformedMessageException malformed) {
      counters.lost++;
      return;
    }
    if (message instanceof Links.DirectMessage || message instanceof UnknownMessage) {
      counters.lost++;
    } else {
      receiver.received(origin, message);
    }
  }

  private void forward(Relayed message, List<Id> avoided) {
    Peer target = message.target();
    boolean isLast =
        isNear(target.id()) || avoided.size() > MAX_AVOIDED || message.hops() >= Forwarder.MAX_HOPS;
    Optional<Peer> next =
        isLast ? Optional.empty() : node.nextHop.overConnections(target.id(), avoided);
    boolean isSent =
        next.isEmpty() || next.get().id().equals(target.id())
            ? sendToTarget(message)
            : hops.send(message, next.get(), avoided);
    if (isSent) {
      counters.forwarded++;
    } else {
      counters.lost++;
    }
  }

  private boolean sendToTarget(Relayed message) {
    Peer target = message.target();
    if (!message.origin().id().equals(node.ring.self().id())) {
      lastHops.put(new Path(message.origin(), target.id()), network.now());
    }
    // A leaf's address is more recent than the one that the origin knows.
    return network.send(node.ring.leafSet().find(target.id()).orElse(target), hops.next(message));
  }

  /**
   * Reroutes the hops to a peer whose connection was lost, and tells those who sent it messages.
   */
  void unreachable(Peer peer, String reason) {
    hops.lost(peer.id());
    for (Path path :
        lastHops.keySet().stream().filter(it -> it.target.equals(peer.id())).toList()) {
      if (isRecent(lastHops.remove(path), INTEREST)) {
        send(path.origin, new Undeliverable(peer, brief(reason)));
      }
    }
  }

  /** Handles a member's report, unless this node has not used that route. */
  void undeliverable(Peer from, Undeliverable report) {
    if (listener != null && isRecent(targets.remove(report.target().id()), INTEREST)) {
      listener.unreachable(report.target(), brief(report.reason()) + ", as " + from + " reports");
    }
  }

  private static String brief(String reason) {
    return reason.substring(0, Math.min(reason.length(), MAX_REASON));
  }
}
