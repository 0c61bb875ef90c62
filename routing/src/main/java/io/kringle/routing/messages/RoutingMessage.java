package io.kringle.routing.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import java.util.List;

/** The messages of the routing protocol. They carry application messages as bytes. */
public sealed interface RoutingMessage extends Message {
  /** The maximum number of acknowledgements per message; several batches. */
  int MAX_ACKS = 4_096;

  /** The maximum number of peers per message; more than a row with a leaf set, or 512 holders. */
  int MAX_PEERS = 1_024;

  /** The maximum number of members per referral; a sender names two. */
  int MAX_REFERRED = 16;

  /** The kind of message in a hop. */
  enum Kind {
    /** A one-way message to the owner of a key. */
    ROUTE,
    /** A request to the owner of a key. */
    ASK,
    /** A request to one peer. */
    DIRECT,
    /** A repetition of a {@link #DIRECT} request that must not be handled if it is new. */
    FOLLOW_UP
  }

  /**
   * Carries an application message over one hop.
   *
   * @param sequence identifies the hop in its acknowledgement; unique per sender. A {@link
   *     Kind#DIRECT} hop with 0 is not acknowledged
   * @param origin the original sender, which receives the reply
   * @param request the id at the origin, equal in all attempts
   * @param hops the number of hops, including this one
   * @param body the encoded application message
   */
  record Hop(long sequence, Kind kind, Id key, Peer origin, long request, int hops, Bytes body)
      implements RoutingMessage {
    public Hop {
      Ranges.count("hops", hops);
    }
  }

  /**
   * Carries a message over one hop, between two members that have no connection with each other.
   *
   * @param sequence identifies the hop in its acknowledgement; the target sends none
   * @param number the id at the origin, by which the target drops copies
   * @param hops the number of hops, including this one
   * @param body the encoded message
   */
  record Relayed(long sequence, Peer origin, Peer target, long number, int hops, Bytes body)
      implements RoutingMessage, Links.DirectMessage {
    public Relayed {
      Ranges.count("hops", hops);
    }
  }

  /** Tells the origin of {@link Relayed} messages that the last hop to their target has failed. */
  record Undeliverable(Peer target, String reason) implements RoutingMessage {}

  /** Acknowledges hops and pings by their sequence numbers. */
  record Acks(List<Long> sequences) implements RoutingMessage {
    public Acks {
      sequences = Ranges.atMost("sequences", MAX_ACKS, sequences);
    }
  }

  /** Refuses a hop: the sender has not joined, or is not the owner and knows no closer node. */
  record Nack(long sequence) implements RoutingMessage {}

  /**
   * Refuses a client's hop that a member would forward, so that the client dials the owner itself.
   *
   * @param members at least one member that is closer to the key than the sender
   */
  record Referral(long sequence, List<Peer> members) implements RoutingMessage {
    public Referral {
      members = Ranges.atMost("members", MAX_REFERRED, members);
    }
  }

  /** Returns a copy of a message that waits for a silent owner, in case the sender dies too. */
  record Stuck(long request, Id key, Bytes body) implements RoutingMessage {}

  /**
   * Carries a reply directly to the origin of a request.
   *
   * @param acked the hop that this reply acknowledges, if the request came directly; otherwise 0
   */
  record Reply(long request, long acked, Bytes body) implements RoutingMessage {}

  /**
   * Carries a failure directly to the origin of a request; {@code acked} is as in {@link Reply}.
   */
  record Refusal(long request, long acked, Failure.Kind kind, String text)
      implements RoutingMessage {}

  /**
   * Reports that the sender's handler has a request. Sent to the origin after a retry, or when
   * ownership of the key moves. The origin then retries only at the sender, while the sender lives.
   */
  record InProgress(long request) implements RoutingMessage {}

  /** Requests only an acknowledgement, to check that a peer is alive and measure its round trip. */
  record Ping(long sequence) implements RoutingMessage {}

  /**
   * Reports that the receiver is now in the sender's table, and that the sender wants to be
   * notified of its death. The receiver may add the sender too, so older nodes learn of nearer
   * newcomers without searching.
   *
   * @param roundTripMicros as measured or estimated by the sender; 0 if unknown
   */
  record EntryAdded(long roundTripMicros) implements RoutingMessage {
    public EntryAdded {
      Ranges.millis("roundTripMicros", roundTripMicros);
    }
  }

  /** Gives the sender's predecessor the nodes, at most 512, to notify when the sender dies. */
  record Holders(List<Peer> holders) implements RoutingMessage {
    public Holders {
      holders = Ranges.atMost("holders", MAX_PEERS, holders);
    }
  }

  /** Reports the death of the sender's successor. The sender can replace it in the table. */
  record Gone(Peer peer) implements RoutingMessage {}

  /** Requests a row, 0 to 25, of the receiver's routing table. Also serves as a ping. */
  record RowRequest(long sequence, int row) implements RoutingMessage {
    public RowRequest {
      Ranges.count("row", row);
    }
  }

  /**
   * Carries a row of the sender's table, at most 64 entries. Rows after the first include the
   * sender's leaves with the same prefix, whose liveness it knows best.
   */
  record RowReply(long sequence, List<Sighting> sightings) implements RoutingMessage {
    public RowReply {
      sightings = Ranges.atMost("sightings", MAX_PEERS, sightings);
    }
  }

  /**
   * A report about a peer.
   *
   * @param ageMillis the time since the sender, or the sender's source, heard from it
   * @param roundTripMicros from the sender, measured or estimated; 0 if unknown
   */
  record Sighting(Peer peer, long ageMillis, long roundTripMicros) {
    public Sighting {
      Ranges.millis("ageMillis", ageMillis);
      Ranges.millis("roundTripMicros", roundTripMicros);
    }
  }

  /** Requests the peers that the receiver knows near a key; used by secure routing. */
  record NearestRequest(long sequence, Id key) implements RoutingMessage {}

  /** Replies with a few entries near the key, and with the sender's leaves if a leaf is nearest. */
  record NearestReply(long sequence, List<Peer> peers) implements RoutingMessage {
    public NearestReply {
      peers = Ranges.atMost("peers", MAX_PEERS, peers);
    }
  }

  /** A {@link NearestRequest} with the sender's signed address, which the receiver may pass on. */
  record SignedNearestRequest(long sequence, Id key, SignedPeer sender) implements RoutingMessage {}

  /** A {@link NearestReply} with the sender's signed address, and only verified peers. */
  record SignedNearestReply(long sequence, SignedPeer sender, List<SignedPeer> peers)
      implements RoutingMessage {
    public SignedNearestReply {
      peers = Ranges.atMost("peers", MAX_PEERS, peers);
    }
  }
}
