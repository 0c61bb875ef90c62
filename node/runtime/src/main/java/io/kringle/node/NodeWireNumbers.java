package io.kringle.node;

import io.kringle.ring.Schema;

/** Assigns the numbers of the node's own messages. Service calls share the range 250 to 299. */
final class NodeWireNumbers {
  private NodeWireNumbers() {}

  static void register(Schema schema) {
    schema
        .addCarried(252, NodeMessage.DescribeNode.class)
        .addCarried(253, NodeMessage.NodeDescription.class)
        .addCarried(255, NodeMessage.CountHops.class)
        .addCarried(256, NodeMessage.HopCount.class);
  }
}
