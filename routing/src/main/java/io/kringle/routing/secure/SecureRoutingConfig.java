package io.kringle.routing.secure;

import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SubnetCounter;
import java.util.Optional;

/**
 * The settings that defend routing against hostile nodes. The router applies them, and the ring the
 * limit on leaves.
 *
 * @param signatures empty unless addresses must be signed
 * @param maxLeavesPerSubnet also limits the witnesses of a search
 * @param maxEntriesPerSubnet limits the table from which searches start
 */
public record SecureRoutingConfig(
    Trust trust,
    Optional<PeerSignatures> signatures,
    int maxLeavesPerSubnet,
    int maxEntriesPerSubnet) {
  private static final int PUBLIC_LEAVES_PER_SUBNET = 2;
  private static final int PUBLIC_ENTRIES_PER_SUBNET = 4;

  /** For the nodes of one operator. */
  public static final SecureRoutingConfig NONE = withoutLimits(Trust.EVERY_NODE);

  /** For admitted nodes with random ids that belong to many operators. */
  public static final SecureRoutingConfig AMONG_ADMITTED = withoutLimits(Trust.NO_NODE);

  private static SecureRoutingConfig withoutLimits(Trust trust) {
    return new SecureRoutingConfig(
        trust, Optional.empty(), SubnetCounter.UNLIMITED, SubnetCounter.UNLIMITED);
  }

  /** For a ring that any machine may join. */
  public static SecureRoutingConfig inPublic(PeerSignatures signatures) {
    return new SecureRoutingConfig(
        Trust.NO_NODE,
        Optional.of(signatures),
        PUBLIC_LEAVES_PER_SUBNET,
        PUBLIC_ENTRIES_PER_SUBNET);
  }
}
