package io.kringle.transport.identity;

import io.kringle.common.io.Der;
import io.kringle.common.io.Pem;
import io.kringle.ring.Id;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * An immutable ECDSA key pair on the curve {@link P256}, which browsers accept too. Only {@link
 * #toPem} exposes the private key.
 */
public final class SigningKey {
  private static final String ALGORITHM = "EC";

  /** A signature is r and s, each of {@link #PUBLIC_BYTES}. */
  private static final String SIGNATURE = "SHA256withECDSAinP1363Format";

  static final int PUBLIC_BYTES = 32;

  private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

  private final PrivateKey privateKey;
  private final PublicKey publicHalf;

  private SigningKey(PrivateKey secretHalf, PublicKey publicHalf) {
    this.privateKey = secretHalf;
    this.publicHalf = publicHalf;
  }

  public static SigningKey create() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
      generator.initialize(P256.PARAMETERS);
      KeyPair pair = generator.generateKeyPair();
      // Every second key has an odd y.
      while (!isValid(pair.getPublic())) {
        pair = generator.generateKeyPair();
      }
      return new SigningKey(pair.getPrivate(), pair.getPublic());
    } catch (GeneralSecurityException missing) {
      throw P256.missing(missing);
    }
  }

  /**
   * Parses the output of {@link #toPem}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static SigningKey ofPem(String pem) {
    try {
      KeyFactory keys = KeyFactory.getInstance(ALGORITHM);
      SigningKey read =
          new SigningKey(
              keys.generatePrivate(new PKCS8EncodedKeySpec(Pem.first(Pem.PRIVATE_KEY, pem))),
              keys.generatePublic(new X509EncodedKeySpec(Pem.first(Pem.PUBLIC_KEY, pem))));
      if (!isValid(read.publicHalf)) {
        throw new IllegalArgumentException("it is not a key that Kringle has generated");
      }
      byte[] probe = {1};
      if (!isSigned(read.publicHalf, probe, read.sign(probe))) {
        throw new IllegalArgumentException("its public key belongs to another private key");
      }
      return read;
    } catch (GeneralSecurityException malformed) {
      throw new IllegalArgumentException("it is not a P-256 key", malformed);
    }
  }

  /** Returns both keys, as PKCS #8 and SubjectPublicKeyInfo. The result must be kept secret. */
  public String toPem() {
    return Pem.write(Pem.PRIVATE_KEY, privateKey.getEncoded())
        + Pem.write(Pem.PUBLIC_KEY, publicHalf.getEncoded());
  }

  /** Returns the public key in hexadecimal. */
  public String publicText() {
    return text(publicHalf);
  }

  /** Returns the 32 bytes of a public key in hexadecimal. */
  public static String text(PublicKey key) {
    return HexFormat.of().formatHex(bytes(key));
  }

  /** Returns the x coordinate of a P-256 key, and the last 32 bytes of any other key. */
  static byte[] bytes(PublicKey key) {
    byte[] encoded = key.getEncoded();
    int end = encoded.length - (P256.isCurveOf(key) ? PUBLIC_BYTES : 0);
    return Arrays.copyOfRange(encoded, end - PUBLIC_BYTES, end);
  }

  /**
   * Parses the output of {@link #publicText}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static PublicKey publicKey(String text) {
    if (!FORM.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a public key: expected 64 hexadecimal digits".formatted(text));
    }
    return publicKey(HexFormat.of().parseHex(text));
  }

  /** Parses a raw public key; throws an {@link IllegalArgumentException} if it is invalid. */
  static PublicKey publicKey(byte[] bytes) {
    return P256.keyAt(new BigInteger(1, bytes))
        .orElseThrow(() -> new IllegalArgumentException("it is not a P-256 public key"));
  }

  /** Whether a key is the one that its {@link #text} stands for, and so a point of the curve. */
  static boolean isValid(PublicKey key) {
    return P256.isCurveOf(key)
        && P256.keyAt(new BigInteger(1, bytes(key))).filter(key::equals).isPresent();
  }

  /** Returns the id derived from this key, which applies unless a certificate assigns another. */
  public Id id() {
    return Certificates.idOf(publicHalf);
  }

  PublicKey publicHalf() {
    return publicHalf;
  }

  PrivateKey privateKey() {
    return privateKey;
  }

  byte[] sign(byte[] message) {
    try {
      Signature signature = Signature.getInstance(SIGNATURE);
      signature.initSign(privateKey);
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException missing) {
      throw P256.missing(missing);
    }
  }

  static boolean isSigned(PublicKey by, byte[] message, byte[] signature) {
    try {
      Signature check = Signature.getInstance(SIGNATURE);
      check.initVerify(by);
      check.update(message);
      return check.verify(signature);
    } catch (GeneralSecurityException malformed) {
      return false;
    }
  }

  /** Signs in the form that certificates use (RFC 3279, section 2.2.3). */
  byte[] signAsDer(byte[] message) {
    byte[] both = sign(message);
    return Der.sequence(
        Der.integer(new BigInteger(1, both, 0, PUBLIC_BYTES)),
        Der.integer(new BigInteger(1, both, PUBLIC_BYTES, PUBLIC_BYTES)));
  }

  /** Returns the public key only. */
  @Override
  public String toString() {
    return publicText();
  }
}
