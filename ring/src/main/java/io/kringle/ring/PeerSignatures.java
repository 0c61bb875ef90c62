package io.kringle.ring;

import java.util.random.RandomGenerator;

/**
 * Signs this node's address, and verifies the signed addresses of peers. Keeps keys out of protocol
 * code. A verification takes about a millisecond.
 */
public interface PeerSignatures {

  /** Returns this node's signed address. */
  SignedPeer own();

  /** Whether the node with this id has signed the address. */
  boolean isSigned(SignedPeer peer);

  /**
   * Returns a number that no other node can guess. The generator of a {@link World} is predictable
   * from earlier numbers, which peers see in messages.
   *
   * @param simulated used by simulated nodes, so that a run depends only on its seed
   */
  default long secret(RandomGenerator simulated) {
    return simulated.nextLong();
  }
}
