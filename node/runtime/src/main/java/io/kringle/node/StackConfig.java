package io.kringle.node;

import io.kringle.pubsub.TopicsConfig;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.membership.RingConfig;
import io.kringle.routing.RouterConfig;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.store.StoreConfig;
import java.time.Duration;

/**
 * How the layers of a node behave.
 *
 * @param ring of the ring
 * @param routing of routing
 * @param replication of the replica groups
 * @param store of the store
 * @param topics of the topics
 * @param defence against hostile nodes of the ring; no setting by itself
 */
public record StackConfig(
    RingConfig ring,
    RouterConfig routing,
    ReplicationConfig replication,
    StoreConfig store,
    TopicsConfig topics,
    SecureRoutingConfig defence) {
  /** What each layer does by default. */
  public static final StackConfig DEFAULT =
      new StackConfig(
          RingConfig.DEFAULT,
          RouterConfig.DEFAULT,
          ReplicationConfig.DEFAULT,
          StoreConfig.DEFAULT,
          TopicsConfig.DEFAULT,
          SecureRoutingConfig.NONE);

  /** What a node's settings mean for its layers: some settings of the node hold for several. */
  public static StackConfig of(NodeConfig node) {
    StackConfig layers = node.layers();
    return new StackConfig(
        layers.ring.withJoinTimeout(node.startTimeout()),
        layers.routing,
        layers.replication.with(node.replicas(), stop(node)),
        layers.store,
        layers.topics,
        layers.defence);
  }

  /** Returns the same for a node that looks for others so long before it serves alone. */
  StackConfig withResumeAlone(Duration time) {
    return new StackConfig(
        ring.withResumeAlone(time), routing, replication, store, topics, defence);
  }

  /** Returns the same for a node that defends itself in this way. */
  StackConfig withDefence(SecureRoutingConfig chosen) {
    return new StackConfig(ring, routing, replication, store, topics, chosen);
  }

  /** Some of the time is left for the last words. */
  private static ReplicationConfig.Stop stop(NodeConfig node) {
    Duration within = node.stopTimeout().multipliedBy(4).dividedBy(5);
    return new ReplicationConfig.Stop(within, node.keepPlace());
  }
}
