package io.kringle.ring;

import java.util.Optional;

/**
 * A listener that is called synchronously when a node's ring neighbours change. This is the {@code
 * update} upcall of the common overlay API.
 */
public interface RingListener {

  /** The node has joined or created its ring, and now serves its arc. */
  default void joined() {}

  default void leafSetChanged(LeafSet before, LeafSet after) {}

  /**
   * A seed has refused this active node permanently, typically as a member of another ring. Called
   * at each attempt.
   *
   * @param ring the seed's ring, if its refusal names one
   */
  default void anotherRing(Endpoint seed, Optional<OtherRing> ring, String reason) {}

  /** As {@link Inbound#claimed}, at each attempt. */
  default void claimed(Endpoint member, String reason) {}

  /** Another ring has taken the place of this client's ring: the client must end. */
  default void ringReplaced(String reason) {}

  /**
   * This node has no neighbours, and another live process has its identity: this node must stop.
   */
  default void duplicateDetected(String reason) {}

  /** A peer has become a leaf of this node. */
  default void arrived(Peer peer) {}

  /**
   * A leaf has left, died, or returned as another incarnation.
   *
   * @param inherited whether its id now belongs to this node; true at exactly one survivor. If that
   *     survivor dies at the same time, another node gets a second call for the peer, with true
   */
  default void departed(Peer peer, boolean inherited) {}

  /**
   * A peer, leaf or not, has proven to be alive, or was on the path of this node's join request.
   */
  default void met(Peer peer) {}

  /** A peer, leaf or not, has been found dead, or has left. */
  default void lost(Peer peer) {}
}
