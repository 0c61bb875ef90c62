package io.kringle.node;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Messages between nodes that belong to no protocol layer. */
sealed interface NodeMessage extends Message {
  /**
   * A request to a service.
   *
   * @param key that the caller has named; empty: none
   * @param id of the request; empty: it has none
   * @param withinMillis how long the caller waits; 0: that is not told
   * @param once whether it is to be handled only if its answer is remembered
   * @param priority how urgent it is; 0: first
   * @param addressee the one life of a node that may admit it, see {@link BootIds}
   */
  record ServiceRequest(
      String service,
      Bytes payload,
      @Added String key,
      @Added String id,
      @Added long withinMillis,
      @Added boolean once,
      @Added int priority,
      @Added long addressee)
      implements NodeMessage {
    ServiceRequest(String service, Bytes payload) {
      this(service, payload, "", "", 0, false, 1, BootIds.ANY);
    }

    /** The same for one node, with the time that its caller has left if it tells that at all. */
    ServiceRequest to(long node, Duration left) {
      long within = withinMillis == 0 ? 0 : left.toMillis();
      return new ServiceRequest(service, payload, key, id, within, once, priority, node);
    }
  }

  /** The answer of a service. */
  record ServiceReply(Bytes payload) implements NodeMessage {}

  /**
   * A node has no room for a request, and has not handled it.
   *
   * @param by which node
   * @param retryMillis when it may have room
   * @param others that may handle it instead
   */
  record ServiceRefused(Peer by, String reason, long retryMillis, List<Peer> others)
      implements NodeMessage {
    public ServiceRefused {
      others = List.copyOf(others);
    }
  }

  /** A request has reached another life than its addressee, which has not handled it. */
  record Misdirected(Peer reached, long life) implements NodeMessage {}

  /**
   * A node is stopping, and has not handled a request.
   *
   * @param life of that node, see {@link BootIds}
   * @param nextOwners the nodes that own the request's key after it, in that order
   */
  record ServiceStopping(Peer by, long life, List<Peer> nextOwners) implements NodeMessage {
    public ServiceStopping {
      nextOwners = List.copyOf(nextOwners);
    }
  }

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
          stack.tasks().led());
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
