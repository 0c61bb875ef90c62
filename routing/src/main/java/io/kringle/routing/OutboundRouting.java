package io.kringle.routing;

import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.routing.secure.OwnerSearches;
import io.kringle.routing.secure.Trust;

/**
 * Sends messages that originate at this node. With secure routing, it first searches for the owner,
 * and accepts a reply only from the node that received the request.
 */
final class OutboundRouting {
  private final Trust trust;
  private final RingView ring;
  private final Upcalls upcalls;
  private final OwnerSearches searches;
  private final Forwarder forwarder;

  OutboundRouting(
      Trust trust, RingView ring, Upcalls upcalls, OwnerSearches searches, Forwarder forwarder) {
    this.trust = trust;
    this.ring = ring;
    this.upcalls = upcalls;
    this.searches = searches;
    this.forwarder = forwarder;
  }

  void begin(RoutedMessage routed) {
    if (trust == Trust.NO_NODE && isSearchedFor(routed)) {
      routed.answeredByNone();
      searches.find(routed.key(), owner -> begin(routed, owner));
    } else {
      forwarder.begin(routed);
    }
  }

  /** A hook must see its messages in transit, and a request in progress stays at its handler. */
  private boolean isSearchedFor(RoutedMessage routed) {
    return ring.isActive() && routed.holder().isEmpty() && upcalls.hookOf(routed).isEmpty();
  }

  void begin(RoutedMessage routed, Peer to) {
    if (trust == Trust.NO_NODE) {
      routed.answeredBy(to);
    }
    if (!routed.isOver()) {
      forwarder.begin(routed, to);
    }
  }
}
