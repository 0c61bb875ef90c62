package io.kringle.routing;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Stuck;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Resends a routed message from its original sender, in case a node on the route fails while it
 * holds the message. A node holds a message while the owner of its key is unresponsive. That node
 * has acknowledged the message, so it returns a copy to the origin, which resends it once the owner
 * must have been found dead. Receivers drop duplicates ({@link ReplyCache}). Requests need no copy,
 * since their origin retries anyway.
 *
 * <p>Invariant: the last {@value #MAX_RETURNED} returned messages are remembered, and each is
 * resent once.
 */
final class OriginRetransmitter {
  static final int MAX_RETURNED = 1_024;

  /** Longer than the time to detect a dead owner. */
  static final Duration RESEND_DELAY = Duration.ofSeconds(5);

  private final World world;
  private final Peer self;
  private final Consumer<RoutedMessage> again;
  private final Set<Long> returned = BoundedMap.newSet(MAX_RETURNED);

  OriginRetransmitter(World world, Peer self, Consumer<RoutedMessage> again) {
    this.world = world;
    this.self = self;
    this.again = again;
  }

  /** Returns a copy of a message that starts waiting here to its origin. */
  void share(RoutedMessage routed) {
    if (routed.kind == Kind.ROUTE && !routed.origin.equals(self)) {
      world.send(routed.origin, new Stuck(routed.request, routed.key(), routed.body));
    }
  }

  /** Schedules the retransmission of a local message that waits at another node. */
  void returned(Stuck stuck) {
    if (returned.add(stuck.request())) {
      world.after(
          RESEND_DELAY,
          () -> again.accept(RoutedMessage.back(stuck.key(), self, stuck.request(), stuck.body())));
    }
  }
}
