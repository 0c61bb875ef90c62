package io.kringle.pubsub.internal.anycast;

import io.kringle.pubsub.messages.TreeMessage.ProbeResponse;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** In which order an anycast looks at the nodes of a tree, and offers to their subscribers. */
interface TreeWalk {

  /** What is known of a node of the tree by now; each of its subscribers counts once. */
  void onProbed(ProbeResponse below, long tookNanos);

  /**
   * Every node may be looked at once more, as there may be more by now; no subscriber is offered
   * the message twice.
   */
  void again();

  /** Whether the tree is to be entered at its root now, if that has not been done yet. */
  boolean needsRoot();

  /**
   * The nodes that are to be looked at before the next offer. They count as looked at from now on;
   * empty if an offer is next.
   */
  List<Peer> toProbe();

  /**
   * The next node to offer to; empty if there is none. A node comes once for each of its
   * subscribers.
   */
  Optional<Candidate> poll();

  /** No other subscriber at this node will take it. */
  void exhausted(Peer node);

  /**
   * A node with subscribers.
   *
   * @param bootId by which it recognises what is meant for a life before this one
   */
  record Candidate(Peer node, long bootId) {}
}
