package io.kringle.webrtc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.Sha256;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/** Verifies that a browser holds the private key of its peer id. */
final class PeerKeys {
  /** Precedes a challenge, so that no signature for another purpose can serve as a proof. */
  static final String CONTEXT = "kringle-webrtc-register\n";

  /** Turns a point into a SubjectPublicKeyInfo (RFC 5480), and thereby fixes the curve. */
  private static final byte[] P256 =
      HexFormat.of().parseHex("3059301306072a8648ce3d020106082a8648ce3d030107034200");

  private static final int SCALAR_BYTES = 32;

  private PeerKeys() {}

  /** Returns the peer id, the SHA-256 of the public key in hex; empty if the proof is invalid. */
  static Optional<String> verify(WebRtcJson.Proof proof, String challenge) {
    try {
      byte[] point = Base64.getDecoder().decode(proof.publicKey());
      byte[] signature = Base64.getDecoder().decode(proof.signature());
      if (point.length != 1 + 2 * SCALAR_BYTES || signature.length != 2 * SCALAR_BYTES) {
        return Optional.empty();
      }
      byte[] encoded = ByteBuffer.allocate(P256.length + point.length).put(P256).put(point).array();
      ECPublicKey key =
          (ECPublicKey)
              KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
      Signature verifier = Signature.getInstance("SHA256withECDSAinP1363Format");
      verifier.initVerify(key);
      verifier.update((CONTEXT + challenge).getBytes(UTF_8));
      return isScalar(signature, 0, key)
              && isScalar(signature, SCALAR_BYTES, key)
              && verifier.verify(signature)
          ? Optional.of(HexFormat.of().formatHex(Sha256.newDigest().digest(point)))
          : Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** Java before 17.0.3 omits this check, and accepts zeros for any key (CVE-2022-21449). */
  private static boolean isScalar(byte[] signature, int offset, ECPublicKey key) {
    BigInteger value = new BigInteger(1, signature, offset, SCALAR_BYTES);
    return value.signum() > 0 && value.compareTo(key.getParams().getOrder()) < 0;
  }
}
