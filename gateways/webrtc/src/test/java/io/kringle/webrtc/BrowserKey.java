package io.kringle.webrtc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/** The key pair of a browser, in the formats of WebCrypto. */
public final class BrowserKey {
  private final KeyPair keys;
  private final byte[] point;
  private final String id;

  /** The same name always gives the same id, and so the same leader in a simulated ring. */
  public BrowserKey(String name) {
    try {
      // Seeded before its first use, this generator draws no entropy from the system.
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(name.getBytes(UTF_8));
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      keys = generator.generateKeyPair();
      byte[] encoded = keys.getPublic().getEncoded();
      point = Arrays.copyOfRange(encoded, encoded.length - 65, encoded.length);
      id = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(point));
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  public String id() {
    return id;
  }

  public WebRtcJson.Proof prove(String session, String challenge) {
    try {
      Signature signer = Signature.getInstance("SHA256withECDSAinP1363Format");
      signer.initSign(keys.getPrivate());
      signer.update(("kringle-webrtc-register\n" + challenge).getBytes(UTF_8));
      Base64.Encoder base64 = Base64.getEncoder();
      return new WebRtcJson.Proof(
          session, base64.encodeToString(point), base64.encodeToString(signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }
}
