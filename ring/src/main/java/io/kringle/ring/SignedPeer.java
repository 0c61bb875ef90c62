package io.kringle.ring;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;

/**
 * A peer's address, signed by that peer, so that the nodes that pass it on cannot forge it.
 *
 * @param since when the node took the address; the later of two signed addresses wins
 * @param proof the input for {@link PeerSignatures}; at most {@value #MAX_PROOF_BYTES} bytes
 */
public record SignedPeer(Peer peer, long since, Bytes proof) {
  private static final int MAX_PROOF_BYTES = 256;

  public SignedPeer {
    Ranges.within("proof", proof.size(), 0, MAX_PROOF_BYTES);
  }
}
