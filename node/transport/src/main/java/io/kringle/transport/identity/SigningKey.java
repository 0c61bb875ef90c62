package io.kringle.transport.identity;

import io.kringle.ring.Id;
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
import java.util.List;
import java.util.regex.Pattern;

/** An immutable Ed25519 key pair (RFC 8032). Only {@link #toPem} exposes the private key. */
public final class SigningKey {
  private static final String ALGORITHM = "Ed25519";

  /** The DER prefix of a public key in a certificate (RFC 8410, section 4). */
  private static final byte[] PREFIX = {
    0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00
  };

  static final int PUBLIC_BYTES = 32;

  /** The y coordinates of the points of small order. Anyone can forge signatures for such keys. */
  private static final List<String> SMALL_ORDER_POINTS =
      List.of(
          "0000000000000000000000000000000000000000000000000000000000000000",
          "0100000000000000000000000000000000000000000000000000000000000000",
          "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
          "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
          "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f");

  private static final byte WITHOUT_SIGN = 0x7f;
  private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

  private final PrivateKey privateKey;
  private final PublicKey publicHalf;

  private SigningKey(PrivateKey secretHalf, PublicKey publicHalf) {
    this.privateKey = secretHalf;
    this.publicHalf = publicHalf;
  }

  public static SigningKey create() {
    try {
      KeyPair pair = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
      return new SigningKey(pair.getPrivate(), pair.getPublic());
    } catch (GeneralSecurityException missing) {
      throw missing(missing);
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
      byte[] probe = {1};
      if (!isSigned(read.publicHalf, probe, read.sign(probe))) {
        throw new IllegalArgumentException("its public key belongs to another private key");
      }
      return read;
    } catch (GeneralSecurityException malformed) {
      throw new IllegalArgumentException("it is not an Ed25519 key", malformed);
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

  /** Returns the raw public key, which is the end of its encoded form. */
  static byte[] bytes(PublicKey key) {
    byte[] encoded = key.getEncoded();
    return Arrays.copyOfRange(encoded, encoded.length - PUBLIC_BYTES, encoded.length);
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
    byte[] encoded = Arrays.copyOf(PREFIX, PREFIX.length + PUBLIC_BYTES);
    System.arraycopy(bytes, 0, encoded, PREFIX.length, PUBLIC_BYTES);
    try {
      return KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded));
    } catch (GeneralSecurityException malformed) {
      throw new IllegalArgumentException("it is not an Ed25519 public key", malformed);
    }
  }

  /** Whether a key is an Ed25519 key whose signatures require the private key. */
  static boolean isStrong(PublicKey key) {
    byte[] encoded = key.getEncoded();
    if (encoded.length != PREFIX.length + PUBLIC_BYTES
        || !Arrays.equals(PREFIX, 0, PREFIX.length, encoded, 0, PREFIX.length)) {
      return false;
    }
    byte[] y = bytes(key);
    y[PUBLIC_BYTES - 1] &= WITHOUT_SIGN;
    return !SMALL_ORDER_POINTS.contains(HexFormat.of().formatHex(y));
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
      Signature signature = Signature.getInstance(ALGORITHM);
      signature.initSign(privateKey);
      signature.update(message);
      return signature.sign();
    } catch (GeneralSecurityException missing) {
      throw missing(missing);
    }
  }

  static boolean isSigned(PublicKey by, byte[] message, byte[] signature) {
    try {
      Signature check = Signature.getInstance(ALGORITHM);
      check.initVerify(by);
      check.update(message);
      return check.verify(signature);
    } catch (GeneralSecurityException malformed) {
      return false;
    }
  }

  private static IllegalStateException missing(GeneralSecurityException cause) {
    return new IllegalStateException("this JVM does not support Ed25519", cause);
  }

  /** Returns the public key only. */
  @Override
  public String toString() {
    return publicText();
  }
}
