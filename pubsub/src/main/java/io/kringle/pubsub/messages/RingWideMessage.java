package io.kringle.pubsub.messages;

import io.kringle.pubsub.BroadcastOperations;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;

/** What nodes say to each other about messages to all of the ring. */
public sealed interface RingWideMessage extends Message {
  /** No ring has more nodes; a count beyond it, or the sum of some of them, says nothing. */
  int MAX_NODES = 1 << 24;

  /**
   * Asked of a node: hear it, and see to it that every other node from {@code from} on and before
   * {@code to} does; these may be the same, which is the whole circle.
   *
   * @param hops how often it was passed on
   * @param timeoutMillis after which the asker waits no longer
   */
  record BroadcastRequest(
      MessageId id, Peer origin, Id from, Id to, int hops, long timeoutMillis, Bytes payload)
      implements RingWideMessage {
    /** Checks the ranges. */
    public BroadcastRequest {
      Ranges.count("hops", hops);
      Ranges.within("withinMillis", timeoutMillis, 0, BroadcastOperations.MAX_TIMEOUT.toMillis());
    }
  }

  /**
   * The answer.
   *
   * @param nodes how many have heard it for the first time there
   * @param exact whether these are all nodes there
   * @param depth how often it was passed on there
   */
  record BroadcastResponse(int nodes, boolean exact, int depth) implements RingWideMessage {
    /** Checks the ranges. */
    public BroadcastResponse {
      Ranges.within("nodes", nodes, 0, MAX_NODES);
      Ranges.count("depth", depth);
    }
  }

  /**
   * Sent to every neighbour.
   *
   * @param hopsLeft how often it may still be passed on
   */
  record Flood(MessageId id, Peer origin, int hopsLeft, Bytes payload) implements RingWideMessage {
    /** Checks the ranges. */
    public Flood {
      Ranges.count("hopsLeft", hopsLeft);
    }
  }
}
