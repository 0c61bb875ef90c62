package io.kringle.http.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate and its key in two PEM files, read anew when one of them has changed. While they do
 * not fit each other, as in the middle of a change, the ones before go on. Used by one thread at a
 * time.
 */
public final class PemFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PemFiles.class);

  /** The key of PKCS #8, or one of the older forms of OpenSSL (RFC 8017 and RFC 5915). */
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN ((?:RSA |EC )?)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

  private static final int SEQUENCE = 0x30;
  private static final int OCTETS = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private final Path chain;
  private final Path key;
  private List<FileTime> changed;
  private HttpCertificate known;

  /**
   * Reads the files.
   *
   * @param chain the certificate, followed by those of its issuers
   * @param key its private key, without a password
   * @throws IllegalArgumentException if they cannot be read, or do not fit each other
   */
  public PemFiles(Path chain, Path key) {
    this.chain = chain;
    this.key = key;
    try {
      changed = changed();
      known = read();
    } catch (IOException | GeneralSecurityException invalid) {
      throw new IllegalArgumentException(explain(invalid), invalid);
    }
  }

  /** The certificate as it is now. */
  HttpCertificate latest() {
    try {
      List<FileTime> now = changed();
      if (!now.equals(changed)) {
        known = read();
        changed = now;
      }
    } catch (IOException | GeneralSecurityException invalid) {
      LOG.warn("HTTP goes on with the certificate that it has: {}", explain(invalid));
    }
    return known;
  }

  private String explain(Exception invalid) {
    return "%s and %s are no certificate and its key: %s"
        .formatted(
            chain, key, invalid instanceof IOException ? invalid.toString() : invalid.getMessage());
  }

  private List<FileTime> changed() throws IOException {
    return List.of(Files.getLastModifiedTime(chain), Files.getLastModifiedTime(key));
  }

  private HttpCertificate read() throws IOException, GeneralSecurityException {
    List<X509Certificate> certificates;
    try (InputStream file = Files.newInputStream(chain)) {
      certificates =
          CertificateFactory.getInstance("X.509").generateCertificates(file).stream()
              .map(X509Certificate.class::cast)
              .toList();
    }
    if (certificates.isEmpty()) {
      throw new GeneralSecurityException("there is no certificate in " + chain);
    }
    PublicKey other = certificates.get(0).getPublicKey();
    PrivateKey own = key(Files.readString(key, US_ASCII), other);
    requirePair(own, other);
    return new HttpCertificate(own, certificates);
  }

  private PrivateKey key(String pem, PublicKey other) throws GeneralSecurityException {
    Matcher found = KEY.matcher(pem);
    if (!found.find()) {
      throw new GeneralSecurityException("there is no private key without a password in " + key);
    }
    byte[] bytes = Base64.getMimeDecoder().decode(found.group(2));
    byte[] pkcs8 = found.group(1).isEmpty() ? bytes : wrap(bytes, other);
    return KeyFactory.getInstance(other.getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }

  /**
   * A key of an older form as PKCS #8 (RFC 5958, section 2), which adds the algorithm. That stands
   * first in the public key (RFC 5280, section 4.1).
   */
  private static byte[] wrap(byte[] key, PublicKey other) {
    byte[] encoded = other.getEncoded();
    int begin = contentOf(encoded, 0);
    int end = contentOf(encoded, begin) + lengthAt(encoded, begin);
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    parts.writeBytes(VERSION_0);
    parts.write(encoded, begin, end - begin);
    parts.writeBytes(element(OCTETS, key));
    return element(SEQUENCE, parts.toByteArray());
  }

  /** Where the content of an element begins (X.690, section 8.1.3). */
  private static int contentOf(byte[] der, int at) {
    int first = der[at + 1] & 0xFF;
    return at + 2 + (first < 0x80 ? 0 : first - 0x80);
  }

  private static int lengthAt(byte[] der, int at) {
    int first = der[at + 1] & 0xFF;
    int length = first < 0x80 ? first : 0;
    for (int i = at + 2; i < contentOf(der, at); i++) {
      length = length << 8 | der[i] & 0xFF;
    }
    return length;
  }

  /** An element of up to 65 535 bytes, which is more than any key has. */
  private static byte[] element(int type, byte[] content) {
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(type);
    if (content.length >= 0x100) {
      element.write(0x82);
      element.write(content.length >> 8);
    } else if (content.length >= 0x80) {
      element.write(0x81);
    }
    element.write(content.length);
    element.writeBytes(content);
    return element.toByteArray();
  }

  private static void requirePair(PrivateKey own, PublicKey other) throws GeneralSecurityException {
    String algorithm =
        switch (other.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> other.getAlgorithm();
        };
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(own);
    signature.update(VERSION_0);
    byte[] signed = signature.sign();
    signature.initVerify(other);
    signature.update(VERSION_0);
    if (!signature.verify(signed)) {
      throw new GeneralSecurityException("the key is that of another certificate");
    }
  }
}
