package io.kringle.ring;

/** Receives the events of a node's network that concern its place in the ring. */
public interface NetworkEvents {
  /**
   * Reports that the connection to a peer was refused, broke or timed out. Recent messages may be
   * lost. The peer may be alive: it may have restarted, or the network may be partitioned.
   */
  void unreachable(Peer peer, String reason);

  /**
   * Reports the same on a client that reaches the peer through an entry address, if the cause may
   * be the load balancer or the member in the middle. That is no evidence against the peer.
   */
  default void tunnelFailed(Peer peer, String reason) {
    unreachable(peer, reason);
  }

  /**
   * Reports that another live process has this node's id and incarnation. Both run on copies of one
   * data directory, and this node is the later one.
   */
  default void duplicateDetected(String reason) {}

  /** Reports that no node of this ring responds at the endpoint. */
  void contactFailed(Endpoint endpoint, String reason);

  /** Reports a permanent refusal: the other node is in another ring, or has the same id. */
  default void contactRefused(Endpoint endpoint, String reason) {
    contactFailed(endpoint, reason);
  }

  /** Reports a refusal by a node of another ring. */
  default void otherRing(Endpoint endpoint, OtherRing ring, String reason) {
    contactRefused(endpoint, reason);
  }

  /**
   * Reports that a member of another, established ring has looked for its own ring at this node's
   * address. Where certificates are required, that member is authenticated.
   */
  default void claimed(Endpoint member, String reason) {}

  /** Reports that the endpoint is an alias of this node. */
  default void contactIsSelf(Endpoint endpoint) {
    contactFailed(endpoint, "that is this node");
  }

  /**
   * Reports a refusal by a node that cannot reach this node's advertised address.
   *
   * @param certain whether the failure is permanent: nothing, or another program, listens there
   */
  default void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    contactFailed(endpoint, reason);
  }
}
