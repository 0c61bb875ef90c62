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

  void begin(RoutedMessage journey) {
    if (trust == Trust.NO_NODE && isSearchedFor(journey)) {
      journey.answeredByNone();
      searches.find(journey.key(), owner -> begin(journey, owner));
    } else {
      forwarder.begin(journey);
    }
  }

  /** A hook must see its messages in transit, and a request in progress stays at its handler. */
  private boolean isSearchedFor(RoutedMessage journey) {
    return ring.isActive() && journey.holder().isEmpty() && upcalls.hookOf(journey).isEmpty();
  }

  void begin(RoutedMessage journey, Peer to) {
    if (trust == Trust.NO_NODE) {
      journey.answeredBy(to);
    }
    if (!journey.isOver()) {
      forwarder.begin(journey, to);
    }
  }
}
