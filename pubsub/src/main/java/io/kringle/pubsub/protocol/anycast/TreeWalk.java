package io.kringle.pubsub.protocol.anycast;

import io.kringle.pubsub.messages.TreeMessage.ProbeResponse;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** Chooses which node to ask next in the search for a subscriber to accept an anycast message. */
interface TreeWalk {

  /** Records the response to a probe. Each subscriber counts once. */
  void onProbed(ProbeResponse below, long tookNanos);

  /** Allows every node to be probed again. No subscriber is offered the message twice. */
  void again();

  /** Returns whether the root should be probed now, if it has not been yet. */
  boolean needsRoot();

  /** Returns the nodes to probe before the next offer, and marks them as probed. */
  List<Peer> toProbe();

  /** Returns the next node to offer to. A node is returned once for each of its subscribers. */
  Optional<Candidate> poll();

  /** Records that no further subscriber of this node will accept. */
  void exhausted(Peer node);

  /** A node with subscribers, and the boot id that it reported. */
  record Candidate(Peer node, long bootId) {}
}
