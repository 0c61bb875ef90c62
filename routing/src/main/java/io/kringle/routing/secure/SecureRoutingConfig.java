package io.kringle.routing.secure;

import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SubnetCounter;
import java.util.Optional;

/**
 * What a node does against hostile nodes of its ring: all of it in the router, except the limit for
 * leaves, which the ring is given.
 *
 * @param trust whether it believes other nodes
 * @param signatures of this node, where nodes are named with signed addresses only; empty where
 *     addresses are not signed
 * @param leavesOfANetwork how many leaves one network may have, and how many of the witnesses of a
 *     search
 * @param entriesOfANetwork how many entries of the table from which searches begin
 */
public record SecureRoutingConfig(
    Trust trust, Optional<PeerSignatures> signatures, int leavesOfANetwork, int entriesOfANetwork) {
  private static final int LEAVES_OF_A_PUBLIC_NETWORK = 2;
  private static final int ENTRIES_OF_A_PUBLIC_NETWORK = 4;

  /** For the nodes of one operator. */
  public static final SecureRoutingConfig NONE = withoutLimits(Trust.EVERY_NODE);

  /** For a ring whose nodes were admitted, at random places, and belong to many operators. */
  public static final SecureRoutingConfig AMONG_ADMITTED = withoutLimits(Trust.NO_NODE);

  private static SecureRoutingConfig withoutLimits(Trust trust) {
    return new SecureRoutingConfig(
        trust, Optional.empty(), SubnetCounter.ANY_NUMBER, SubnetCounter.ANY_NUMBER);
  }

  /** For a ring that any machine may join. */
  public static SecureRoutingConfig inPublic(PeerSignatures signatures) {
    return new SecureRoutingConfig(
        Trust.NO_NODE,
        Optional.of(signatures),
        LEAVES_OF_A_PUBLIC_NETWORK,
        ENTRIES_OF_A_PUBLIC_NETWORK);
  }
}
