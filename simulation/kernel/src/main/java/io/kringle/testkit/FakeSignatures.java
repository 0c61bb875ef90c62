package io.kringle.testkit;

import io.kringle.ring.Bytes;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SignedPeer;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Signatures of simulated nodes, without keys: it remembers what each node has signed, so no other
 * node can forge that.
 */
public final class FakeSignatures {
  private final Set<SignedPeer> signed = new LinkedHashSet<>();

  /** Signs the address of a node; from now on it counts. */
  public PeerSignatures of(Peer node) {
    SignedPeer own = new SignedPeer(node, 1, Bytes.utf8("signed"));
    signed.add(own);
    return new PeerSignatures() {
      @Override
      public SignedPeer own() {
        return own;
      }

      @Override
      public boolean isSigned(SignedPeer peer) {
        return signed.contains(peer);
      }
    };
  }
}
