package io.kringle.routing.secure;

import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SubnetCounter;
import java.util.Optional;

/**
 * The defences against hostile nodes. The router applies them, and the ring the limit on leaves.
 *
 * @param signatures empty unless addresses must be signed
 * @param maxLeavesPerSubnet also limits the witnesses of a search
 * @param maxEntriesPerSubnet limits the table from which searches start
 */
public record SecureRoutingConfig(
    Trust trust, Optional<PeerSignatures> signatures, int leavesOfANetwork, int entriesOfANetwork) {
  private static final int LEAVES_OF_A_PUBLIC_NETWORK = 2;
  private static final int ENTRIES_OF_A_PUBLIC_NETWORK = 4;

  /** For the nodes of one operator. */
  public static final SecureRoutingConfig NONE = withoutLimits(Trust.EVERY_NODE);

  /** For admitted nodes with random ids that belong to many operators. */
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
