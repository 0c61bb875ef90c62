package io.kringle.replication.messages;

import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A message between a node that requests an operation and the leader for its key. This type holds
 * leader lookups and rejections; each subject has a subtype in its own package.
 */
public interface ClientMessage extends Message {
  /** Whether this request only writes, so that its reply needs no room for values. */
  default boolean isWrite() {
    return this instanceof Mutation;
  }

  /** Whether the leader may hold this request until it has news. */
  default boolean isLongPoll() {
    return false;
  }

  /** Describes this request for the slow log; empty if no application has asked for it. */
  default Optional<SlowLog.Subject> subject(Codec codec) {
    return Optional.empty();
  }

  /** Whether this request is a part of a larger read, whose next part its reply may start. */
  default boolean isPartOfRead() {
    return false;
  }

  /**
   * Requests the leader of an id. The leader replies {@link Located}, any other node {@link
   * NotLeader}.
   *
   * @param unreachable a presumed leader that did not reply or does not lead; its followers ping it
   */
  record Locate(Id id, Optional<Id> unreachable) implements ClientMessage {}

  /** Requests the leaf set of an arc's owner, and tells the owner who leads the arc. */
  record NeighboursRequest(Arc arc, Peer leader) implements ClientMessage {}

  /** Requests an arc's configuration, to verify an unknown sender; {@code at} is its start. */
  record ConfigurationRequest(long arc, Id at) implements ClientMessage {}

  /** A request that changes state. Without a reply, its outcome is unknown. */
  interface Mutation extends ClientMessage {
    /** Returns a copy whose start index, if it has one, is at least {@code applied}. */
    default Mutation bornAt(long applied) {
      return this;
    }
  }

  /** A response to the node that started an operation. */
  interface Reply extends ClientMessage {
    long NO_INDEX = -1;

    /** Returns the approximate size of the values that it carries. */
    default long valueBytes() {
      return 0;
    }

    /** Returns the log index that the arc had applied after a write, or {@link #NO_INDEX}. */
    default long appliedIndex() {
      return NO_INDEX;
    }
  }

  /** A rejection whose reason the leader states. */
  interface Rejection extends Reply {
    Failure.Kind kind();

    String reason();

    /** Whether the attempt had no effect, and the sender retries until its timeout. */
    boolean isTransient();
  }

  /** Rejects a request without effect while its data is unavailable. The sender retries. */
  interface Blocked extends Reply {
    /** Returns the reply of an arc that is closed to clients. */
    static Blocked ofClosedArc() {
      return new Restoring();
    }

    /** Returns what the caller learns if the data stays unavailable. */
    Failure failure();

    /** Whether a leader lets a request wait for the data before it sends this reply. */
    boolean followsWait();
  }

  /** The reply to one write or one appended item. */
  sealed interface MutationReply extends Reply
      permits DataReply.WriteReply,
          Forgotten,
          DataReply.Added,
          DataReply.NotNext,
          NotLeader,
          Dropped,
          Busy,
          Locked,
          OutOfSpace,
          QuotaReached,
          NoMajority,
          Restoring {}

  /** The leader's own status of the arc. */
  record Located(Peer leader, ArcStatus status) implements Reply {}

  /**
   * The reply to a {@link ConfigurationRequest}.
   *
   * @param arc the replica's arc, which may differ after a recovery or before a split
   * @param committed the applied configuration
   * @param newest the newest configuration in the log
   * @param leaderless whether the replica knows no leader
   */
  record ConfigurationReply(
      Peer by,
      long arc,
      long term,
      Configuration committed,
      Configuration newest,
      List<PastSplit> splits,
      boolean leaderless)
      implements Reply {
    public ConfigurationReply {
      FieldRanges.sameLineage(committed.generation(), term);
      FieldRanges.sameLineage(newest.generation(), term);
      splits = List.copyOf(splits);
    }
  }

  /**
   * The sender and its neighbours, clockwise.
   *
   * @param closed whether they are the whole ring
   * @param zones the zone of each node
   */
  record NeighboursReply(List<Peer> nodes, boolean closed, List<String> zones) implements Reply {
    public NeighboursReply {
      nodes = List.copyOf(nodes);
      zones = List.copyOf(zones);
      if (nodes.isEmpty()) {
        throw new IllegalArgumentException(
            "the list of nodes in this message is empty, but must contain at least the sender");
      }
    }

    public static NeighboursReply of(RingView ring) {
      LeafSet leaves = ring.leafSet();
      boolean closed = leaves.isWholeRing();
      List<Peer> left = leaves.counterClockwise();
      Id first = closed ? Id.ZERO : left.getLast().id();
      List<Peer> nodes = new ArrayList<>(leaves.peers());
      nodes.add(leaves.self());
      nodes.sort(Comparator.comparing(each -> each.id().minus(first)));
      return new NeighboursReply(nodes, closed, nodes.stream().map(ring::zoneOf).toList());
    }

    /** Returns the range in which these are all the nodes. */
    public Arc reach() {
      return closed ? Arc.CIRCLE : new Arc(nodes.get(0).id(), nodes.getLast().id().next());
    }
  }

  /** Rejects a request without effect, and names the leader or nodes that may know it. */
  record NotLeader(Optional<Peer> leader, List<Peer> others) implements MutationReply {
    public static final NotLeader UNKNOWN = new NotLeader(Optional.empty(), List.of());

    public NotLeader {
      others = List.copyOf(others);
    }
  }

  /** The entry was appended, but leadership was lost: the outcome is unknown. */
  record Dropped() implements MutationReply {}

  /** Rejects a request without effect, because too many are pending. */
  record Busy() implements MutationReply {}

  /** Rejects a request without effect, because a transaction holds its key. */
  record Locked() implements MutationReply, Blocked {
    @Override
    public Failure failure() {
      return Failure.of(
          Failure.Kind.UNAVAILABLE,
          "a transaction holds the key, and may be waiting for a range without a leader; retry"
              + " later");
    }

    @Override
    public boolean followsWait() {
      return true;
    }
  }

  /** Rejects a write without effect for lack of space; {@code message} names the limit. */
  record OutOfSpace(String message) implements MutationReply {}

  /**
   * Rejects an append without effect, because the backlog of its ledger is full. It is not retried:
   * the caller's load shedding would take the wait for congestion, and reject other appends.
   */
  record QuotaReached(String message) implements MutationReply {}

  /** Rejects a request without effect, because a majority is down. */
  record NoMajority() implements MutationReply {}

  /** Rejects a request without effect, because the arc is being restored from a backup. */
  record Restoring() implements MutationReply, Blocked {
    @Override
    public Failure failure() {
      return Failure.of(
          Failure.Kind.UNAVAILABLE,
          "the ring is being restored from a backup; wait for the restore, or repeat it if it was"
              + " interrupted");
    }

    @Override
    public boolean followsWait() {
      return false;
    }
  }

  /**
   * Rejects a write without effect, because after many later writes the record cannot tell whether
   * it is a duplicate. {@code applied} is the current log index.
   */
  record Forgotten(long applied) implements MutationReply {
    public Forgotten {
      Ranges.notNegative("an index", applied);
    }
  }
}
