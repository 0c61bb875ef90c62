package io.kringle.routing;

import io.kringle.common.Deadline;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Relayed;
import io.kringle.routing.table.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Keeps each relayed message until the next node acknowledges it, and otherwise returns it for
 * another route.
 *
 * <p>Invariants: each hop has a deadline; together they have at most {@value #MAX_BYTES} bytes.
 */
final class RelayHops {
  static final int MAX_BYTES = 16 << 20;

  /** The memory of a hop without its body, so that the bound on bytes limits their number too. */
  private static final int OVERHEAD_BYTES = 256;

  private final RoutingContext node;
  private final BiConsumer<Relayed, List<Id>> reroute;
  private final Map<Long, Sent> hops = new LinkedHashMap<>();
  private long bytes;

  /** {@code reroute} receives the message of a failed hop, and the members that it must avoid. */
  RelayHops(RoutingContext node, BiConsumer<Relayed, List<Id>> reroute) {
    this.node = node;
    this.reroute = reroute;
  }

  /** Returns the message for the next hop. */
  Relayed next(Relayed message) {
    return new Relayed(
        node.sequences.next(),
        message.origin(),
        message.target(),
        message.number(),
        Math.min(message.hops(), Forwarder.MAX_HOPS) + 1,
        message.body());
  }

  /** Sends a message to a member on its route; returns false if there is no capacity. */
  boolean send(Relayed message, Peer to, List<Id> avoided) {
    Relayed hop = next(message);
    if (bytes + size(message) > MAX_BYTES || !node.world.send(to, hop)) {
      return false;
    }
    Sent sent = new Sent(hop.sequence(), to, message, avoided, node.world.now());
    hops.put(sent.sequence, sent);
    bytes += size(message);
    node.deadlines.set(sent, node.trips.hopTimeout(to.id()));
    return true;
  }

  private static int size(Relayed message) {
    return OVERHEAD_BYTES + message.body().size();
  }

  /** Completes a hop and samples its round trip; returns false if the hop is unknown. */
  boolean acknowledged(Peer from, long sequence) {
    Sent sent = hops.get(sequence);
    if (sent == null || !sent.to.id().equals(from.id())) {
      return false;
    }
    sent.end();
    node.trips.sample(from.id(), node.world.now() - sent.at);
    return true;
  }

  void refused(Peer from, long sequence) {
    Sent sent = hops.get(sequence);
    if (sent != null && sent.to.id().equals(from.id())) {
      sent.fail();
    }
  }

  void lost(Id peer) {
    hops.values().stream().filter(sent -> sent.to.id().equals(peer)).toList().forEach(Sent::fail);
  }

  void checkInvariants() {
    Invariant.holds(
        bytes <= MAX_BYTES && hops.isEmpty() == (bytes == 0),
        "the size of the relayed messages that wait for an acknowledgement is wrong");
    Invariant.holds(
        hops.values().stream().allMatch(Sent::isSet),
        "a relayed message that waits for an acknowledgement has no timeout");
  }

  private final class Sent extends Deadline {
    private final long sequence;
    private final Peer to;
    private final Relayed message;
    private final List<Id> avoided;
    private final long at;

    Sent(long sequence, Peer to, Relayed message, List<Id> avoided, long at) {
      this.sequence = sequence;
      this.to = to;
      this.message = message;
      this.avoided = avoided;
      this.at = at;
    }

    @Override
    protected void expire() {
      // After a graceful close, the acknowledgement is itself relayed, and so is late.
      if (node.world.links().isConnected(to.id())) {
        node.trips.late(to.id());
        node.trips.timedOut(to.id(), sequence, at);
        node.ring.suspect(to);
      }
      fail();
    }

    void end() {
      hops.remove(sequence);
      bytes -= size(message);
      node.deadlines.cancel(this);
    }

    void fail() {
      end();
      List<Id> more = new ArrayList<>(avoided);
      more.add(to.id());
      reroute.accept(message, more);
    }
  }
}
