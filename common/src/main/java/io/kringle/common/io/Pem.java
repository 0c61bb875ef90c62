package io.kringle.common.io;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes certificates and keys as PEM (RFC 7468). Text between the blocks is ignored. */
public final class Pem {
  public static final String CERTIFICATE = "CERTIFICATE";
  public static final String PRIVATE_KEY = "PRIVATE KEY";
  public static final String PUBLIC_KEY = "PUBLIC KEY";

  private static final int LINE = 64;
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,64})-----([^-]*)-----END \\1-----");

  /** PKCS #8, and the older forms of OpenSSL (RFC 8017 and RFC 5915). */
  private static final List<String> KEY_LABELS =
      List.of(PRIVATE_KEY, "RSA " + PRIVATE_KEY, "EC " + PRIVATE_KEY);

  private Pem() {}

  private record Block(String label, String content) {
    byte[] bytes() {
      return Base64.getDecoder().decode(content);
    }
  }

  public static String write(String label, byte[] bytes) {
    String lines = Base64.getMimeEncoder(LINE, "\n".getBytes(US_ASCII)).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  private static List<Block> blocks(String text) {
    List<Block> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      blocks.add(new Block(matcher.group(1), matcher.group(2).replaceAll("\\s", "")));
    }
    return blocks;
  }

  /**
   * Returns the content of the first block with a label.
   *
   * @throws IllegalArgumentException if there is none, or it is not Base64
   */
  public static byte[] first(String label, String text) {
    return blocks(text).stream()
        .filter(block -> block.label().equals(label))
        .findFirst()
        .map(Block::bytes)
        .orElseThrow(() -> new IllegalArgumentException("it contains no " + label));
  }

  /**
   * Parses the certificates in a file.
   *
   * @throws CertificateException if there is none, or one is incomplete or malformed
   */
  public static List<X509Certificate> certificates(Path file)
      throws IOException, CertificateException {
    try (InputStream in = TextInput.open(file)) {
      // The text between the blocks may have any encoding.
      return certificates(new String(in.readAllBytes(), US_ASCII));
    } catch (IllegalArgumentException unusable) {
      throw new CertificateException(unusable.getMessage(), unusable);
    }
  }

  /**
   * Parses the certificates in a text. The JDK would skip one that was written only in part.
   *
   * @throws IllegalArgumentException if there is none, or one is incomplete or malformed
   */
  public static List<X509Certificate> certificates(String text) {
    List<X509Certificate> found =
        blocks(text).stream()
            .filter(block -> block.label().equals(CERTIFICATE))
            .map(block -> certificate(block.bytes()))
            .toList();
    int begun = text.split("-----BEGIN " + CERTIFICATE + "-----", -1).length - 1;
    if (begun > found.size() || text.lastIndexOf("-----BEGIN") > text.lastIndexOf("-----END")) {
      throw new IllegalArgumentException("it is incomplete");
    } else if (found.isEmpty()) {
      throw new IllegalArgumentException("it contains no certificate");
    }
    return found;
  }

  /**
   * Parses the DER of one certificate.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static X509Certificate certificate(byte[] der) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der));
    } catch (CertificateException malformed) {
      throw new IllegalArgumentException(
          "malformed certificate: " + malformed.getMessage(), malformed);
    }
  }

  /**
   * Parses the first private key in a text, which must be unencrypted.
   *
   * @throws IllegalArgumentException if there is none, or it is not of the public key's algorithm
   */
  public static PrivateKey privateKey(String text, PublicKey publicKey) {
    Block key =
        blocks(text).stream()
            .filter(block -> KEY_LABELS.contains(block.label()))
            .findFirst()
            .orElseThrow(
                () -> new IllegalArgumentException("it contains no unencrypted " + PRIVATE_KEY));
    // PKCS #8 adds the algorithm (RFC 5958, section 2), with which a public key begins.
    byte[] pkcs8 =
        key.label().equals(PRIVATE_KEY)
            ? key.bytes()
            : Der.sequence(
                Der.integer(BigInteger.ZERO),
                Der.firstElement(publicKey.getEncoded()),
                Der.octets(key.bytes()));
    try {
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (GeneralSecurityException malformed) {
      throw new IllegalArgumentException(
          "its private key does not match the certificate's algorithm, " + publicKey.getAlgorithm(),
          malformed);
    }
  }

  /** Returns whether a public key verifies what a private key signs. */
  public static boolean isPair(PrivateKey privateKey, PublicKey publicKey) {
    String algorithm =
        switch (publicKey.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> publicKey.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(privateKey);
      signature.update((byte) 1);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update((byte) 1);
      return signature.verify(signed);
    } catch (GeneralSecurityException differentKinds) {
      return false;
    }
  }
}
