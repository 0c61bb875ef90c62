package io.kringle.transport.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SignedPeer;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Signs and verifies node addresses, in a ring that any machine may join. A proof is
 * self-contained: public key (32 bytes), nonce (8), signature (64).
 *
 * <p>The signed bytes are {@value #PURPOSE}, id (20), incarnation (8), since (8), port (4), host
 * (UTF-8).
 */
public final class AddressSignatures implements PeerSignatures {
  /** Domain separation from everything else that the same key signs. */
  private static final String PURPOSE = "kringle address 1";

  private static final int NONCE_AT = SigningKey.PUBLIC_BYTES;
  private static final int SIGNATURE_AT = NONCE_AT + Long.BYTES;
  private static final int PROOF_BYTES = SIGNATURE_AT + 64;

  private final SecureRandom secrets = new SecureRandom();
  private final ProofOfWork requiredWork;
  private final SignedPeer own;

  /**
   * Signs the address of this node.
   *
   * @param nonce derives the node's id from the key
   * @param requiredWork the proof of work that the ids of other nodes need
   * @param since when the node took this address, in milliseconds since 1970
   */
  public AddressSignatures(
      SigningKey key, long nonce, ProofOfWork requiredWork, Peer self, long since) {
    this.requiredWork = requiredWork;
    byte[] proof =
        ByteBuffer.allocate(PROOF_BYTES)
            .put(SigningKey.bytes(key.publicHalf()))
            .putLong(nonce)
            .put(key.sign(statement(self, since)))
            .array();
    this.own = new SignedPeer(self, since, Bytes.of(proof));
  }

  private static byte[] statement(Peer peer, long since) {
    byte[] purpose = PURPOSE.getBytes(UTF_8);
    byte[] host = peer.endpoint().host().getBytes(UTF_8);
    int numbers = Id.BYTES + 2 * Long.BYTES + Integer.BYTES;
    return ByteBuffer.allocate(purpose.length + numbers + host.length)
        .put(purpose)
        .put(peer.id().toBytes())
        .putLong(peer.incarnation())
        .putLong(since)
        .putInt(peer.endpoint().port())
        .put(host)
        .array();
  }

  @Override
  public SignedPeer own() {
    return own;
  }

  @Override
  public long secret(RandomGenerator simulated) {
    return secrets.nextLong();
  }

  /** {@inheritDoc} Rejects host names, since their owner could redirect them later. */
  @Override
  public boolean isSigned(SignedPeer signed) {
    byte[] proof = signed.proof().array();
    if (proof.length != PROOF_BYTES || !signed.peer().endpoint().isAddress()) {
      return false;
    }
    try {
      PublicKey key = SigningKey.publicKey(Arrays.copyOf(proof, SigningKey.PUBLIC_BYTES));
      long nonce = ByteBuffer.wrap(proof).getLong(NONCE_AT);
      return requiredWork.check(key, nonce) instanceof Proven proven
          && proven.id().equals(signed.peer().id())
          && SigningKey.isSigned(
              key,
              statement(signed.peer(), signed.since()),
              Arrays.copyOfRange(proof, SIGNATURE_AT, PROOF_BYTES));
    } catch (IllegalArgumentException malformedKey) {
      return false;
    }
  }
}
