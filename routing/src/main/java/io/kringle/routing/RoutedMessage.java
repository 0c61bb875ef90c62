package io.kringle.routing;

import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of a message while this node is responsible for routing it. */
final class RoutedMessage {
  /** The sequence number of a message that originates here; no hop has it. */
  static final long NO_HOP = 0;

  final Kind kind;
  final Peer origin;
  final long request;
  final Bytes body;
  final int hops;

  /** The node that sent the message here; this node for a local message. */
  final Peer from;

  /** Whether the next hop must be acknowledged. Only a request to one peer can do without. */
  boolean needsAck = true;

  /** Whether this attempt is sent as a {@link Kind#FOLLOW_UP}. */
  boolean isFollowUp;

  /** The hop that brought the message here, or {@link #NO_HOP}. */
  final long sequence;

  /** The application message, if it was decoded here. */
  @Nullable Message message;

  /** The peer whose acknowledgement is outstanding, if any. */
  @Nullable Peer awaited;

  /** How often the message was parked, or resent to its owner. */
  int retries;

  private Id key;
  private List<Id> avoided = List.of();
  private @Nullable Peer holder;
  private boolean troubled;
  private long troubledSince;
  private boolean over;

  /** The nodes that may reply; null for any node. */
  private @Nullable List<Peer> answering;

  private RoutedMessage(
      Kind kind,
      Id key,
      Peer origin,
      long request,
      Bytes body,
      int hops,
      Peer from,
      long sequence) {
    this.kind = kind;
    this.key = key;
    this.origin = origin;
    this.request = request;
    this.body = body;
    this.hops = hops;
    this.from = from;
    this.sequence = sequence;
  }

  /** Creates a message that originates here. */
  static RoutedMessage begin(
      Kind kind, Id key, Peer self, long request, Bytes body, Message message) {
    RoutedMessage routed = new RoutedMessage(kind, key, self, request, body, 0, self, NO_HOP);
    routed.message = message;
    return routed;
  }

  /** Recreates a local message that another node has returned. */
  static RoutedMessage back(Id key, Peer self, long request, Bytes body) {
    return new RoutedMessage(Kind.ROUTE, key, self, request, body, 0, self, NO_HOP);
  }

  /**
   * Creates a message from a received hop. If it came directly from its origin, {@code origin} and
   * {@code from} share one object, since the origin is retained for long.
   */
  static RoutedMessage brought(Peer from, Hop hop) {
    return new RoutedMessage(
        hop.kind(),
        hop.key(),
        hop.origin().equals(from) ? from : hop.origin(),
        hop.request(),
        hop.body(),
        // A sender must not make a hop look like none.
        Math.max(1, hop.hops()),
        from,
        hop.sequence());
  }

  /**
   * Ends this attempt of a local request, and returns the next. It avoids a node that has not
   * acknowledged this attempt, unless that node's handler has the request.
   */
  RoutedMessage again() {
    RoutedMessage next = new RoutedMessage(kind, key, origin, request, body, hops, from, sequence);
    next.message = message;
    next.avoided = avoided;
    next.holder = holder;
    next.answering = answering;
    if (awaited != null && !awaited.equals(holder) && kind != Kind.DIRECT) {
      next.avoid(awaited.id());
    }
    end();
    return next;
  }

  Id key() {
    return key;
  }

  void redirect(Id other) {
    key = other;
    avoided = List.of();
  }

  /** Returns the nodes that the next hop must bypass. */
  List<Id> avoided() {
    return avoided;
  }

  void avoid(Id peer) {
    List<Id> more = new ArrayList<>(avoided);
    more.add(peer);
    avoided = more;
  }

  void avoidNone() {
    avoided = List.of();
  }

  /** Returns the node that has reported this request as in progress. */
  Optional<Peer> holder() {
    return Optional.ofNullable(holder);
  }

  void hold(Peer peer) {
    holder = peer;
  }

  /** Clears the holder, which has died or has forgotten the request. */
  void release() {
    holder = null;
  }

  /** Restricts replies to the nodes that are passed to {@link #answeredBy}, before or after. */
  void answeredByNone() {
    answering = answering == null ? List.of() : answering;
  }

  /** Allows a reply from a node that was sent the message. */
  void answeredBy(Peer peer) {
    List<Peer> more = answering == null ? new ArrayList<>() : new ArrayList<>(answering);
    more.add(peer);
    answering = more;
  }

  boolean mayBeAnsweredBy(Peer peer) {
    return answering == null || answering.contains(peer);
  }

  /** Returns the nanoseconds since the first call, that is, since the first failure here. */
  long troubledFor(long now) {
    if (!troubled) {
      troubled = true;
      troubledSince = now;
    }
    return now - troubledSince;
  }

  void end() {
    over = true;
  }

  boolean isOver() {
    return over;
  }
}
