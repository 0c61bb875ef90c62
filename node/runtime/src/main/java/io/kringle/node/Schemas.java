package io.kringle.node;

import io.kringle.codec.WireMessages;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.Features;
import io.kringle.node.tokens.TokenMessage;
import io.kringle.replication.Recovery;
import io.kringle.replication.protocol.ReplicationWireNumbers;
import io.kringle.ring.Schema;
import io.kringle.ring.membership.RingWireNumbers;
import io.kringle.routing.messages.RoutingWireNumbers;
import io.kringle.spi.MoveService;
import io.kringle.transport.nat.NatWireNumbers;

/** Builds the schema by which all messages between nodes are serialized. */
public final class Schemas {
  private Schemas() {}

  /** Returns a new schema with all messages and log entries. */
  public static Schema all() {
    return onDemand().complete();
  }

  /** Returns a new schema that {@linkplain Schema#defer defers} what only some nodes need. */
  public static Schema onDemand() {
    Schema schema = new Schema();
    WireMessages.register(schema);
    RingWireNumbers.register(schema);
    NatWireNumbers.register(schema);
    RoutingWireNumbers.register(schema);
    ReplicationWireNumbers.registerOnDemand(schema);
    // The node's own messages share the range 250 to 299 with service calls.
    schema
        .addCarried(252, NodeMessage.DescribeNode.class)
        .addCarried(253, NodeMessage.NodeDescription.class)
        .addCarried(255, NodeMessage.CountHops.class)
        .addCarried(256, NodeMessage.HopCount.class)
        .add(270, NodeMessage.Resources.class)
        .add(271, NodeMessage.NodeVitals.class)
        .addCarried(280, NodeMessage.MoveQuery.class)
        .addCarried(281, NodeMessage.MoveRequest.class)
        .addCarried(282, NodeMessage.MoveReply.class)
        .add(283, MoveService.Status.class)
        .addCarried(284, NodeMessage.RecoverArc.class)
        .addCarried(285, NodeMessage.RecoveryFailed.class)
        .addCarried(286, Recovery.class)
        .add(289, Recovery.Member.class)
        .allowFromClients(NodeMessage.DescribeNode.class, NodeMessage.DescribeNode::requirement)
        .allowFromAllClients(NodeMessage.CountHops.class);
    TokenMessage.register(schema);
    for (Feature feature : Features.all()) {
      if (Features.isOnDemand(feature)) {
        schema.defer(Features.packagePrefix(feature), feature::messages);
      } else {
        feature.messages(schema);
      }
    }
    return schema;
  }
}
