package io.kringle.node;

import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;
import java.util.List;
import java.util.Optional;

/** Messages between nodes that belong to no protocol layer. */
sealed interface NodeMessage extends Message {
  /** Asks a node for its {@link NodeDescription}. */
  record DescribeNode() implements NodeMessage {}

  /**
   * A node, as it describes itself to other nodes.
   *
   * @param self the node
   * @param ringId the id of its ring; empty until it has joined
   * @param active whether it has joined
   * @param from the first id that it owns
   * @param to the first id after those that it owns
   * @param successor the next node clockwise; itself if it is alone
   * @param clockwise its leaves clockwise, nearest first
   * @param counterClockwise its leaves counter-clockwise, nearest first
   * @param arcs the replicas that it keeps
   * @param queues of which it leads a part
   */
  record NodeDescription(
      Peer self,
      Optional<Id> ringId,
      boolean active,
      Id from,
      Id to,
      Peer successor,
      List<Peer> clockwise,
      List<Peer> counterClockwise,
      List<ArcStatus> arcs,
      @Added List<String> queues)
      implements NodeMessage {

    public NodeDescription {
      clockwise = List.copyOf(clockwise);
      counterClockwise = List.copyOf(counterClockwise);
      arcs = List.copyOf(arcs);
      queues = List.copyOf(queues);
    }

    static NodeDescription of(ProtocolStack stack) {
      LeafSet leaves = stack.ring().leafSet();
      Arc owned = leaves.arc();
      return new NodeDescription(
          stack.ring().self(),
          stack.ringId(),
          stack.ring().isActive(),
          owned.from(),
          owned.to(),
          leaves.successor(),
          leaves.clockwise(),
          leaves.counterClockwise(),
          stack.records().arcs(),
          stack.ledQueues());
    }
  }

  /** Asks the owner of an id how far away it is. */
  record CountHops() implements NodeMessage {}

  /** How many hops a {@link CountHops} took. */
  record HopCount(int hops) implements NodeMessage {
    public HopCount {
      Ranges.count("hops", hops);
    }
  }
}
