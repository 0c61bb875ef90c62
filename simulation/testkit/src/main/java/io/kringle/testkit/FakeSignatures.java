package io.kringle.testkit;

import io.kringle.common.Bytes;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SignedPeer;
import java.util.LinkedHashSet;
import java.util.Set;

/** Simulates unforgeable signatures without keys, by recording what each node has signed. */
public final class FakeSignatures {
  private final Set<SignedPeer> signed = new LinkedHashSet<>();

  /** Signs the address of a node. */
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
