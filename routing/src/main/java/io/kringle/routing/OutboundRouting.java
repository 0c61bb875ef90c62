package io.kringle.routing;

import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.routing.secure.OwnerSearches;
import io.kringle.routing.secure.Trust;

/**
 * How messages leave that begin here. If no node is trusted, the owner is searched for first, and
 * only the node that a request was sent to may answer it.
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

  /** Starts a message to the owner of its key. */
  void begin(RoutedMessage journey) {
    if (trust == Trust.NO_NODE && isSearchedFor(journey)) {
      journey.answeredByNone();
      searches.find(journey.key(), owner -> begin(journey, owner));
    } else {
      forwarder.begin(journey);
    }
  }

  /**
   * A hook has to see its messages on their way, and a request that is with a handler stays there.
   */
  private boolean isSearchedFor(RoutedMessage journey) {
    return ring.isActive() && journey.holder().isEmpty() && upcalls.hookOf(journey).isEmpty();
  }

  /** Starts a message to one peer. */
  void begin(RoutedMessage journey, Peer to) {
    if (trust == Trust.NO_NODE) {
      journey.answeredBy(to);
    }
    if (!journey.isOver()) {
      forwarder.begin(journey, to);
    }
  }
}
