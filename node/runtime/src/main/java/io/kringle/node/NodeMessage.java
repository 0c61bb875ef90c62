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
   * A node's description of itself.
   *
   * @param ringId empty until the node has joined
   * @param from the first id that the node owns
   * @param to the end of its arc, exclusive
   * @param successor the next node clockwise; the node itself if it is alone
   * @param clockwise its leaves clockwise, nearest first
   * @param counterClockwise its leaves counter-clockwise, nearest first
   * @param arcs its replicas
   * @param resources the names that its features report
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
      @Added List<Resources> resources)
      implements NodeMessage {

    public NodeDescription {
      clockwise = List.copyOf(clockwise);
      counterClockwise = List.copyOf(counterClockwise);
      arcs = List.copyOf(arcs);
      resources = List.copyOf(resources);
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
          stack.resources().entrySet().stream()
              .map(kind -> new Resources(kind.getKey(), kind.getValue()))
              .toList());
    }
  }

  /** The names of one kind, such as the queues, that a node reports. */
  record Resources(String kind, List<String> names) {
    public Resources {
      names = List.copyOf(names);
    }
  }

  /** Asks the owner of an id for the number of hops that this message took. */
  record CountHops() implements NodeMessage {}

  /** The reply to {@link CountHops}. */
  record HopCount(int hops) implements NodeMessage {
    public HopCount {
      Ranges.count("hops", hops);
    }
  }
}
