package io.kringle.ring;

/**
 * A peer, and the signature of that very node under its address. Other nodes hand it on, so that
 * none can name a node where it is not.
 *
 * @param peer which
 * @param since when the node began to be there: of two signed addresses of a node the later one
 *     counts
 * @param proof what {@link PeerSignatures} needs to check it; at most {@value #MAX_PROOF_BYTES}
 *     bytes
 */
public record SignedPeer(Peer peer, long since, Bytes proof) {
  private static final int MAX_PROOF_BYTES = 256;

  /** Checks the range. */
  public SignedPeer {
    Ranges.within("proof", proof.size(), 0, MAX_PROOF_BYTES);
  }
}
