package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.ring.SignedPeer;

/**
 * Assigns the ids that identify membership message types on the wire: 1 to 49. This range also
 * covers the Java records that all layers use.
 */
public final class RingWireNumbers {
  private RingWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .add(1, Endpoint.class)
        .add(2, Peer.class)
        .add(3, SignedPeer.class)
        .add(10, RingMessage.JoinRequest.class)
        .add(11, RingMessage.JoinReply.class)
        .add(12, RingMessage.JoinRefused.class)
        .add(13, RingMessage.Probe.class)
        .add(14, RingMessage.ProbeReply.class)
        .add(15, RingMessage.Heartbeat.class)
        .add(16, RingMessage.Failed.class)
        .add(17, RingMessage.Leaving.class)
        .add(18, RingMessage.Suspected.class)
        .add(19, RingMessage.AwaitingQuorum.class)
        .add(20, RingMessage.LeavesRequest.class)
        .add(21, RingMessage.LeavesReply.class)
        .add(22, RingMessage.IdRequest.class)
        .add(23, RingMessage.IdReply.class)
        .add(30, RingMessage.Ballot.class)
        .add(31, RingMessage.VoteRequest.class)
        .add(32, RingMessage.Vote.class);
    schema.allowFromAllClients(RingMessage.LeavesRequest.class);
    // The receiver only probes the peer, and only if it is a leaf.
    schema.allowFromClients(
        RingMessage.Suspected.class,
        doubt -> Requirement.rule("about a member", sender -> !doubt.peer().isClient()));
  }
}
