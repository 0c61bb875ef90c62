package io.kringle.pubsub.messages;

import io.kringle.KringleBroadcasts;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;

/** The network messages that spread a broadcast to every node, by id range or by flooding. */
public sealed interface RingWideMessage extends Message {
  /** An upper bound on the size of a ring, which keeps sums of counts from overflowing. */
  int MAX_NODES = 1 << 24;

  /**
   * Asks a node to deliver a message and to forward it to all other nodes in {@code [from, to)}.
   * Equal bounds mean the whole ring.
   *
   * @param hops the number of hops so far
   * @param token the label of the token that is charged; a member replaces that of a client
   */
  record BroadcastRequest(
      MessageId id,
      Peer origin,
      Id from,
      Id to,
      int hops,
      long timeoutMillis,
      Bytes payload,
      String token)
      implements RingWideMessage {
    public BroadcastRequest {
      Ranges.count("hops", hops);
      Grant.checkLabel(token);
      Ranges.within("timeoutMillis", timeoutMillis, 0, KringleBroadcasts.MAX_TIMEOUT.toMillis());
    }

    public BroadcastRequest chargedTo(String payer) {
      return new BroadcastRequest(id, origin, from, to, hops, timeoutMillis, payload, payer);
    }
  }

  /**
   * Reports the reach of a broadcast within one id range.
   *
   * @param nodes the number of nodes that received the message for the first time
   * @param exact whether these are all nodes in the range
   * @param depth the maximum number of hops within the range
   */
  record BroadcastResponse(int nodes, boolean exact, int depth) implements RingWideMessage {
    public BroadcastResponse {
      Ranges.within("nodes", nodes, 0, MAX_NODES);
      Ranges.count("depth", depth);
    }
  }

  /** A flooded message, which each node forwards to all its neighbours. */
  record Flood(MessageId id, Peer origin, int hopsLeft, Bytes payload, String token)
      implements RingWideMessage {
    public Flood {
      Ranges.count("hopsLeft", hopsLeft);
      Grant.checkLabel(token);
    }
  }
}
