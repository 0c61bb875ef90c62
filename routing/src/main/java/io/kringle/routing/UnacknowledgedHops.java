package io.kringle.routing;

import io.kringle.common.Deadline;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.table.RoutingContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks forwarded messages until the next node acknowledges, refuses, times out or disconnects.
 *
 * <p>Invariant: each hop has a deadline.
 */
final class UnacknowledgedHops {
  private final RoutingContext node;
  private final BiConsumer<Peer, RoutedMessage> silence;
  private final Predicate<Peer> isIndirect;
  private final int max;
  private final Map<Long, Sent> hops = new LinkedHashMap<>();

  /**
   * {@code silence} receives the hops that have timed out. A hop to a peer that {@code isIndirect}
   * has more time, since round trips over a connection say nothing about a relayed one.
   */
  UnacknowledgedHops(
      RoutingContext node,
      int max,
      Predicate<Peer> isIndirect,
      BiConsumer<Peer, RoutedMessage> silence) {
    this.isIndirect = isIndirect;
    this.node = node;
    this.max = max;
    this.silence = silence;
  }

  boolean isFull() {
    return hops.size() >= max;
  }

  /** Sends a message to the next node; returns false if it could not be sent. */
  boolean send(RoutedMessage routed, Peer to) {
    long sequence = routed.needsAck ? node.sequences.next() : RoutedMessage.NO_HOP;
    Hop hop =
        new Hop(
            sequence,
            routed.isFollowUp ? Kind.FOLLOW_UP : routed.kind,
            routed.key(),
            routed.origin,
            routed.request,
            routed.hops + 1,
            routed.body);
    if (!node.world.send(to, hop)) {
      return false;
    }
    if (routed.needsAck) {
      Sent sent = new Sent(sequence, to, routed, node.world.now());
      hops.put(sequence, sent);
      node.deadlines.set(sent, node.trips.hopTimeout(to.id()));
      routed.awaited = to;
    }
    return true;
  }

  /** Completes a hop and samples its round trip; returns false if the hop is unknown. */
  boolean acknowledged(Peer from, long sequence) {
    Sent sent = end(from, sequence);
    if (sent == null) {
      return false;
    }
    node.trips.sample(from.id(), node.world.now() - sent.at);
    sent.routed.awaited = null;
    return true;
  }

  /** Ends a refused hop, and returns its message. */
  Optional<RoutedMessage> refused(Peer from, long sequence) {
    return Optional.ofNullable(end(from, sequence)).map(sent -> sent.routed);
  }

  /** Ends all hops to a peer, and returns their messages. */
  List<RoutedMessage> lost(Id peer) {
    List<Sent> lost = hops.values().stream().filter(sent -> sent.to.id().equals(peer)).toList();
    lost.forEach(sent -> end(sent.to, sent.sequence));
    return lost.stream().map(sent -> sent.routed).toList();
  }

  private @Nullable Sent end(Peer from, Long sequence) {
    Sent sent = hops.get(sequence);
    if (sent == null || !sent.to.id().equals(from.id())) {
      return null;
    }
    hops.remove(sequence);
    node.deadlines.cancel(sent);
    return sent;
  }

  void checkInvariants() {
    Invariant.holds(
        hops.size() <= max,
        "more forwarded messages are waiting for an acknowledgement than the limit allows");
    for (Sent sent : hops.values()) {
      Invariant.holds(
          sent.isSet(), "a forwarded message that waits for an acknowledgement has no timeout");
    }
  }

  private final class Sent extends Deadline {
    private final long sequence;
    private final Peer to;
    private final RoutedMessage routed;
    private final long at;

    Sent(long sequence, Peer to, RoutedMessage routed, long at) {
      this.sequence = sequence;
      this.to = to;
      this.routed = routed;
      this.at = at;
    }

    @Override
    protected void expire() {
      long left = MessageRelay.ROUND_TRIP.toNanos() - (node.world.now() - at);
      if (left > 0 && isIndirect.test(to)) {
        node.deadlines.set(this, left);
      } else {
        hops.remove(sequence);
        node.trips.timedOut(to.id(), sequence, at);
        silence.accept(to, routed);
      }
    }
  }
}
