package io.kringle.node;

import io.kringle.ring.Schema;

/** The numbers of this module's messages: 250 to 299. */
final class NodeWireNumbers {
  private NodeWireNumbers() {}

  static void register(Schema schema) {
    schema
        .addCarried(250, NodeMessage.ServiceRequest.class)
        .addCarried(251, NodeMessage.ServiceReply.class)
        .addCarried(252, NodeMessage.DescribeNode.class)
        .addCarried(253, NodeMessage.NodeDescription.class)
        .addCarried(255, NodeMessage.CountHops.class)
        .addCarried(256, NodeMessage.HopCount.class)
        .addCarried(257, NodeMessage.ServiceRefused.class)
        .addCarried(258, NodeMessage.Misdirected.class)
        .addCarried(259, NodeMessage.ServiceStopping.class);
  }
}
