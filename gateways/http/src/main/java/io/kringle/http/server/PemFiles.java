package io.kringle.http.server;

import io.kringle.common.io.TextInput;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Loads a certificate chain and its private key from two PEM files.
 *
 * @param chain the certificate, followed by those of its issuers
 * @param key the private key, unencrypted
 */
public record PemFiles(Path chain, Path key) {

  /** The key of PKCS #8, or one of the older forms of OpenSSL (RFC 8017 and RFC 5915). */
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN ((?:RSA |EC )?)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

  /** The kinds dNSName and iPAddress of alternative names (RFC 5280, section 4.2.1.6). */
  private static final List<Object> HOST_KINDS = List.of(2, 7);

  private static final int SEQUENCE = 0x30;
  private static final int OCTETS = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  List<FileTime> modified() throws IOException {
    return List.of(Files.getLastModifiedTime(chain), Files.getLastModifiedTime(key));
  }

  /** A TLS context, its certificates, and the DNS names and IP addresses in the first. */
  record Loaded(SslContext context, List<X509Certificate> chain, List<String> hosts) {}

  Loaded load() throws IOException, GeneralSecurityException {
    List<X509Certificate> certificates;
    try (InputStream file = TextInput.open(chain)) {
      byte[] bytes = file.readAllBytes();
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      // JDK 25 skips a last certificate that has been written only in part.
      if (text.lastIndexOf("-----BEGIN") > text.lastIndexOf("-----END")) {
        throw new CertificateException("the last certificate has no end");
      }
      certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(bytes))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
    } catch (CertificateException malformed) {
      throw new GeneralSecurityException("the certificate is incomplete or malformed", malformed);
    }
    if (certificates.isEmpty()) {
      throw new GeneralSecurityException("no certificate in " + chain);
    }
    PublicKey publicKey = certificates.get(0).getPublicKey();
    PrivateKey privateKey;
    try {
      privateKey = parseKey(TextInput.read(key), publicKey);
    } catch (InvalidKeySpecException | IllegalArgumentException other) {
      throw new GeneralSecurityException("the key does not match the certificate", other);
    }
    requirePair(privateKey, publicKey);
    SslContext context =
        SslContextBuilder.forServer(privateKey, certificates)
            .sslProvider(SslProvider.JDK)
            .protocols("TLSv1.3", "TLSv1.2")
            .build();
    return new Loaded(context, certificates, hosts(certificates.get(0)));
  }

  private static List<String> hosts(X509Certificate certificate) throws GeneralSecurityException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .filter(name -> HOST_KINDS.contains(name.get(0)))
        .map(name -> String.valueOf(name.get(1)))
        .toList();
  }

  private PrivateKey parseKey(String pem, PublicKey publicKey) throws GeneralSecurityException {
    Matcher found = KEY.matcher(pem);
    if (!found.find()) {
      throw new GeneralSecurityException("no unencrypted private key in " + key);
    }
    byte[] bytes = Base64.getMimeDecoder().decode(found.group(2));
    byte[] pkcs8 = found.group(1).isEmpty() ? bytes : wrap(bytes, publicKey);
    return KeyFactory.getInstance(publicKey.getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }

  /**
   * Converts a legacy key to PKCS #8 (RFC 5958, section 2) by adding the algorithm, which is the
   * first element of the public key (RFC 5280, section 4.1).
   */
  private static byte[] wrap(byte[] key, PublicKey publicKey) {
    byte[] encoded = publicKey.getEncoded();
    int begin = contentOf(encoded, 0);
    int end = contentOf(encoded, begin) + lengthAt(encoded, begin);
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    parts.writeBytes(VERSION_0);
    parts.write(encoded, begin, end - begin);
    parts.writeBytes(element(OCTETS, key));
    return element(SEQUENCE, parts.toByteArray());
  }

  /** Returns the offset of the content of a DER element (X.690, section 8.1.3). */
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

  /** Encodes a DER element of up to 65 535 bytes, which suffices for any key. */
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

  private static void requirePair(PrivateKey privateKey, PublicKey publicKey)
      throws GeneralSecurityException {
    String algorithm =
        switch (publicKey.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> publicKey.getAlgorithm();
        };
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(privateKey);
    signature.update(VERSION_0);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(VERSION_0);
    if (!signature.verify(signed)) {
      throw new GeneralSecurityException("the key does not match the certificate");
    }
  }
}
