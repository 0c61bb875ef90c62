package io.kringle.pubsub.protocol.durable;

import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Peer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the durable subscriptions that this node's subscribers hold, to tell them of a takeover.
 */
public final class DurableSubscriptions {
  private final TopicsContext context;

  /** By the number of the subscriber. */
  final Map<Long, DurableSubscription> held = new HashMap<>();

  public DurableSubscriptions(TopicsContext context) {
    this.context = context;
  }

  /** Sends a notice to a former holder, which may be on this node. */
  public void notifyHolder(Peer peer, TakenOver notice) {
    if (context.isSelf(peer.id())) {
      context.later(() -> takenOver(notice));
    } else {
      context.world().send(peer, notice);
    }
  }

  public void takenOver(TakenOver notice) {
    Optional.ofNullable(held.get(notice.subscriber()))
        .ifPresent(former -> former.dismissed(notice));
  }
}
