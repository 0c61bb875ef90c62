package io.kringle.routing;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Kind;
import io.kringle.routing.messages.RoutingMessage.Stuck;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a message from being lost with a node that holds it for a silent owner. That node has
 * acknowledged the message, so it returns a copy to the origin, which resends it once the owner
 * must have been found dead. Receivers drop duplicates ({@link ReplyCache}). Requests need no copy,
 * since their origin retries anyway.
 *
 * <p>Invariant: the last {@value #MAX_RETURNED} returned messages are remembered, and each is
 * resent once.
 */
final class OriginRetransmitter {
  static final int MAX_SIZE = 1_024;

  /** Longer than the time to detect a dead owner. */
  static final Duration UNTIL_AGAIN = Duration.ofSeconds(5);

  private final World world;
  private final Peer self;
  private final Consumer<RoutedMessage> again;
  private final Set<Long> givenBack = BoundedMap.newSet(MAX_SIZE);

  OriginRetransmitter(World world, Peer self, Consumer<RoutedMessage> again) {
    this.world = world;
    this.self = self;
    this.again = again;
  }

  /** Returns a copy of a message that starts waiting here to its origin. */
  void share(RoutedMessage journey) {
    if (journey.kind() == Kind.ROUTE && !journey.origin().equals(self)) {
      world.send(journey.origin(), new Stuck(journey.request(), journey.key(), journey.body()));
    }
  }

  /** Schedules the retransmission of a local message that waits at another node. */
  void givenBack(Stuck stuck) {
    if (givenBack.add(stuck.request())) {
      world.after(
          UNTIL_AGAIN,
          () -> again.accept(RoutedMessage.back(stuck.key(), self, stuck.request(), stuck.body())));
    }
  }
}
