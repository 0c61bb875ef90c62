package io.kringle.ring.membership;

import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;
import java.util.List;

/**
 * Messages between the rings of two nodes. A node sends {@link Probe} and {@link ProbeReply} only
 * once it knows its place, so either proves that its sender is alive and belongs there.
 */
public sealed interface RingMessage extends Message {
  /** Peers in one message; several times the largest leaf set. */
  int MAX_PEERS = 512;

  /**
   * Asks the way to the place of {@code joiner}; passed on towards its id.
   *
   * @param joiner the joining node, or a member that checks whether it knows all its neighbours
   * @param hopsLeft how often it may still be passed on
   * @param path the nodes that have forwarded the request, the first hops only
   */
  record JoinRequest(Peer joiner, int hopsLeft, List<Peer> path) implements RingMessage {
    /** More than a path has in any ring that there can be, so that none goes round for ever. */
    private static final int MAX_HOPS = 128;

    /** Checks the ranges and copies the path. */
    public JoinRequest {
      Ranges.count("hopsLeft", hopsLeft);
      path = Ranges.atMost("path", MAX_PEERS, path);
    }

    static JoinRequest of(Peer joiner) {
      return new JoinRequest(joiner, MAX_HOPS, List.of());
    }
  }

  /**
   * The answer of the node that owns the joiner's id.
   *
   * @param ringId the ring that it is part of
   * @param leaves its leaves, without the joiner
   * @param path the nodes that have forwarded the request
   */
  record JoinReply(Id ringId, List<Peer> leaves, List<Peer> path) implements RingMessage {
    /** Checks the ranges and copies the lists. */
    public JoinReply {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
      path = Ranges.atMost("path", MAX_PEERS, path);
    }
  }

  /**
   * Refuses a join request.
   *
   * @param forGood whether asking again is of no use
   * @param reason one line for a person
   */
  record JoinRefused(boolean forGood, String reason) implements RingMessage {
    private static final int MAX_CHARACTERS = 1_000;

    /** Cuts the reason, which comes from others and goes into logs. */
    public JoinRefused {
      if (reason.length() > MAX_CHARACTERS) {
        reason = reason.substring(0, MAX_CHARACTERS);
      }
    }
  }

  /**
   * Answers a join request: the sender waits as well, until enough nodes do to start a ring.
   *
   * @param expected how many it waits for, itself included; at least 1
   */
  record Expecting(int expected) implements RingMessage {
    /** Checks the range. */
    public Expecting {
      Ranges.within("expected", expected, 1, Integer.MAX_VALUE);
    }
  }

  /**
   * Asks whether the receiver is alive, and tells it the sender's leaves.
   *
   * @param active whether the sender answers for its arc; if not, it announces itself to all its
   *     leaves
   * @param leaves the sender's leaves
   */
  record Probe(boolean active, List<Peer> leaves) implements RingMessage {
    /** Checks the ranges and copies the leaves. */
    public Probe {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
    }
  }

  /**
   * The answer to a probe.
   *
   * @param active whether the sender answers for its arc
   * @param leaves the sender's leaves
   */
  record ProbeReply(boolean active, List<Peer> leaves) implements RingMessage {
    /** Checks the ranges and copies the leaves. */
    public ProbeReply {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
    }
  }

  /**
   * Shows the predecessor that the sender is alive; sent when there was no other message to it.
   *
   * @param shared a digest of the leaves that both have to know; where it differs from the
   *     receiver's, the two compare their leaf sets
   */
  record Heartbeat(long shared) implements RingMessage {}

  /**
   * The sender waits for an answer of a peer that is next to the receiver. The receiver probes that
   * peer too, so that both find out at the same time whether it is dead.
   *
   * @param peer which
   */
  record Doubted(Peer peer) implements RingMessage {}

  /**
   * The sender, a neighbour of these peers, has found them dead. The receiver probes them itself
   * before it drops them.
   *
   * @param peers the dead in the gap beside the sender
   */
  record Failed(List<Peer> peers) implements RingMessage {
    /** Checks the ranges and copies the list. */
    public Failed {
      peers = Ranges.atMost("peers", MAX_PEERS, peers);
    }
  }

  /**
   * The sender leaves the ring in order.
   *
   * @param leaves nodes that may take its place
   * @param forGood whether it will not come back, so that the receiver may forget it
   */
  record Leaving(List<Peer> leaves, @Added boolean forGood) implements RingMessage {
    /** Checks the ranges and copies the leaves. */
    public Leaving {
      leaves = Ranges.atMost("leaves", MAX_PEERS, leaves);
    }
  }
}
