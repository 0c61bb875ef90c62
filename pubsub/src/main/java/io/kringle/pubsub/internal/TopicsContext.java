package io.kringle.pubsub.internal;

import io.kringle.pubsub.TopicsConfig;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;

/** The dependencies shared by all topic components of a node. */
public record TopicsContext(
    World world,
    RingView ring,
    Routing routing,
    Ledgers ledgers,
    TopicsConfig config,
    TopicsCounters counters,
    PageFetcher pages,
    MessageChunks chunks) {

  public Peer self() {
    return ring.self();
  }

  public boolean isSelf(Id id) {
    return ring.self().id().equals(id);
  }
}
