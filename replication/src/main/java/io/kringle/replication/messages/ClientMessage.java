package io.kringle.replication.messages;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the origin of an operation and the leader of its key say to each other: here, which node
 * leads and that it can do nothing. Records, ledgers, item collections and watches have sealed
 * interfaces of their own.
 */
public interface ClientMessage extends Message {
  /**
   * Asks for the leader of an id. The leader answers {@link Located}, any other node {@link
   * NotLeader}.
   *
   * @param unreachable the node that was taken for the leader, and did not answer or does not lead:
   *     a follower of it pings it
   */
  record Locate(Id id, Optional<Id> unreachable) implements ClientMessage {}

  /**
   * Asks the owner of an arc for its leaves; the sender leads the arc.
   *
   * @param arc to which the owner can send callers from then on
   */
  record NeighboursRequest(Arc arc, Peer leader) implements ClientMessage {}

  /**
   * By which configuration do you keep this arc? Asked before the word of a node counts that is not
   * known to be of the arc's group.
   *
   * @param at where the arc begins
   */
  record ConfigurationRequest(long arc, Id at) implements ClientMessage {}

  /** What changes something: one that is not answered may have taken effect, or yet take it. */
  interface Mutation extends ClientMessage {
    /** The same, born later if {@code applied} is. */
    Mutation bornAt(long applied);
  }

  /** An answer. */
  interface Reply extends ClientMessage {}

  /** What becomes of a write, or of an item that is appended. */
  sealed interface MutationReply extends Reply
      permits RecordMessage.WriteReply,
          RecordMessage.Forgotten,
          LedgerMessage.Added,
          LedgerMessage.NotNext,
          NotLeader,
          Dropped,
          Busy,
          OutOfSpace,
          NoMajority {}

  /** The leader's own account of the arc. */
  record Located(Peer leader, ArcStatus status) implements Reply {}

  /**
   * By this configuration.
   *
   * @param arc number of the replica, which may be another if the arc was recovered or is not split
   *     yet
   * @param term highest that it has heard of
   * @param committed configuration, as of its records
   * @param newest configuration in its log
   * @param splits which the arc has been through
   * @param leaderless whether the replica knows of no leader
   */
  record ConfigurationReply(
      Peer by,
      long arc,
      long term,
      Configuration committed,
      Configuration newest,
      List<PastSplit> splits,
      @Added boolean leaderless)
      implements Reply {
    public ConfigurationReply {
      FieldRanges.sameLineage(committed.generation(), term);
      FieldRanges.sameLineage(newest.generation(), term);
      splits = List.copyOf(splits);
    }
  }

  /**
   * The nodes around the one that tells, itself included.
   *
   * @param nodes in clockwise order
   * @param closed whether they are the whole ring
   */
  record NeighboursReply(List<Peer> nodes, boolean closed) implements Reply {
    public NeighboursReply {
      nodes = List.copyOf(nodes);
      if (nodes.isEmpty()) {
        throw new IllegalArgumentException(
            "the answering node is not among the nodes that it names");
      }
    }

    public static NeighboursReply of(LeafSet leaves) {
      boolean closed = leaves.isWholeRing();
      List<Peer> left = leaves.counterClockwise();
      Id first = closed ? Id.ZERO : left.get(left.size() - 1).id();
      List<Peer> nodes = new ArrayList<>(leaves.peers());
      nodes.add(leaves.self());
      nodes.sort(Comparator.comparing(each -> each.id().minus(first)));
      return new NeighboursReply(nodes, closed);
    }

    /** Where they are all the nodes that there are. */
    public Arc reach() {
      return closed
          ? Arc.CIRCLE
          : new Arc(nodes.get(0).id(), nodes.get(nodes.size() - 1).id().next());
    }
  }

  /**
   * Not here, and nothing was done.
   *
   * @param leader of the arc, if that is known
   * @param others nodes that may know more
   */
  record NotLeader(Optional<Peer> leader, List<Peer> others) implements MutationReply {
    public static final NotLeader UNKNOWN = new NotLeader(Optional.empty(), List.of());

    public NotLeader {
      others = List.copyOf(others);
    }
  }

  /** It was appended, then leadership was lost: it may take effect or not. */
  record Dropped() implements MutationReply {}

  /** Too much waits already; nothing was done. */
  record Busy() implements MutationReply {}

  /**
   * The leader or a majority is out of space; nothing was done.
   *
   * @param message for the caller; names the limit
   */
  record OutOfSpace(String message) implements MutationReply {}

  /** A majority is dead; nothing was done. */
  record NoMajority() implements MutationReply {}
}
