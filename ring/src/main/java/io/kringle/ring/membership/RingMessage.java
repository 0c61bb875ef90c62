package io.kringle.ring.membership;

import io.kringle.common.Ranges;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * The messages for joining, leaving and monitoring the ring. A node sends {@link Probe} and {@link
 * ProbeReply} only once it knows its position, so either proves that the sender is a live member.
 */
public sealed interface RingMessage extends Links.DirectMessage {
  /** The maximum number of peers per message; several times the largest leaf set. */
  int MAX_PEERS = 512;

  /**
   * Requests the neighbours of {@code joiner}; forwarded towards its id.
   *
   * @param joiner a joining node, or a member that searches for partitions
   * @param path the nodes that have forwarded the request, the first hops only
   * @param idRequest present if the joiner wants an {@link IdReply} first. A node that assigns no
   *     ids, as in a public ring, ignores it
   */
  record JoinRequest(Peer joiner, int hopsLeft, List<Peer> path, Optional<IdRequest> idRequest)
      implements RingMessage {
    /** Longer than any real path; ends routing loops. */
    private static final int MAX_HOPS = 128;

    public JoinRequest {
      Ranges.count("hopsLeft", hopsLeft);
      path = Ranges.atMost("path", MAX_PEERS, path);
    }

    JoinRequest(Peer joiner, int hopsLeft, List<Peer> path) {
      this(joiner, hopsLeft, path, Optional.empty());
    }

    static JoinRequest of(Peer joiner, Optional<IdRequest> idRequest) {
      return new JoinRequest(joiner, MAX_HOPS, List.of(), idRequest);
    }
  }

  /**
   * A new node's request for an id.
   *
   * @param zone its configured zone, or empty
   * @param founders the number of seeds if it is one of them, and already has its id; otherwise 0
   */
  record IdRequest(String zone, int founders) {}

  /** Assigns the position of an id, or states why the joiner keeps the id that it has. */
  record IdReply(Optional<Id> id, String reason) implements RingMessage {}

  /**
   * The reply of the node that owns the joiner's id.
   *
   * @param leaves its leaves, without the joiner
   * @param path the nodes that have forwarded the request
   */
  record JoinReply(Id ringId, List<Peer> leaves, List<Peer> path) implements RingMessage {
    public JoinReply {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
      path = Ranges.atMost("path", MAX_PEERS, path);
    }
  }

  /** Refuses a join request. Unless the refusal is {@code permanent}, the joiner may retry. */
  record JoinRefused(boolean permanent, String reason) implements RingMessage {
    private static final int MAX_CHARACTERS = 1_000;

    /** Truncates the reason, which is untrusted and gets logged. */
    public JoinRefused {
      if (reason.length() > MAX_CHARACTERS) {
        reason = reason.substring(0, MAX_CHARACTERS);
      }
    }
  }

  /**
   * Replies to a join request: the sender is also waiting for enough nodes to create a ring.
   *
   * @param expected the number of nodes that it needs, including itself; at least 1
   * @param ballot its open ballot, or else its next one; its earlier ballots have failed
   * @param own the addresses of seeds that are the sender's; empty if it is not known to be a seed
   * @param known the addresses of its seeds, and of the waiting seeds that have responded to it
   */
  record AwaitingQuorum(int expected, Ballot ballot, List<Endpoint> own, List<Endpoint> known)
      implements RingMessage {
    public AwaitingQuorum {
      Ranges.within("expected", expected, 1, Integer.MAX_VALUE);
      own = Ranges.atMost("own", MAX_PEERS, own);
      known = Ranges.atMost("known", MAX_PEERS, known);
    }
  }

  /**
   * One attempt of a node to get the votes for creating a ring.
   *
   * @param ring the id of that ring, which also tells the candidate from an earlier process
   * @param number the number of the candidate's ballots that have failed
   */
  record Ballot(Id ring, int number) {
    public Ballot {
      Ranges.count("number", number);
    }
  }

  /** Asks a waiting node for its vote. A node that declines does not reply. */
  record VoteRequest(Ballot ballot) implements RingMessage {}

  /** Promises to support no other ballot, unless the receiver reports that this one has failed. */
  record Vote(Ballot ballot) implements RingMessage {}

  /**
   * Checks that the receiver is alive, and carries the sender's leaves.
   *
   * @param active whether the sender serves its arc; if not, it is announcing itself to all its
   *     leaves
   * @param zone the zone that the sender declares, unchecked; empty for its host
   */
  record Probe(boolean active, List<Peer> leaves, String zone) implements RingMessage {
    public Probe {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
    }
  }

  /** The reply to a {@link Probe}, with the same fields. */
  record ProbeReply(boolean active, List<Peer> leaves, String zone) implements RingMessage {
    public ProbeReply {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
    }
  }

  /**
   * Shows the predecessor that the sender is alive; sent only in the absence of other messages.
   *
   * @param shared a digest of the leaves that both must know; on a mismatch they exchange leaf sets
   */
  record Heartbeat(long shared) implements RingMessage {}

  /**
   * Reports that a neighbour of the receiver is unresponsive. The receiver probes it too, so that
   * both nodes detect a failure at the same time.
   */
  record Suspected(Peer peer) implements RingMessage {}

  /** Reports the dead peers next to the sender. The receiver probes them before dropping them. */
  record Failed(List<Peer> peers) implements RingMessage {
    public Failed {
      peers = Ranges.atMost("peers", MAX_PEERS, peers);
    }
  }

  /**
   * Announces a graceful departure.
   *
   * @param leaves nodes that may replace the sender
   * @param permanent whether the receiver may forget the sender
   */
  record Leaving(List<Peer> leaves, boolean permanent) implements RingMessage {
    public Leaving {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
    }
  }

  /**
   * A client's request for the receiver's leaves, which also checks that the receiver is alive. A
   * node that is not active replies with {@link JoinRefused}.
   *
   * @param digest that of the receiver's previous reply, or 0
   */
  record LeavesRequest(long digest) implements RingMessage {}

  /**
   * The reply to a {@link LeavesRequest}.
   *
   * @param members the sender, its leaves, and its next hop towards the client's id; empty if the
   *     request had the current digest
   */
  record LeavesReply(Id ringId, long digest, List<Peer> members) implements RingMessage {
    public LeavesReply {
      members = Ranges.atMost("members", MAX_PEERS, members);
    }
  }
}
