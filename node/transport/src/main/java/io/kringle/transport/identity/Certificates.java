package io.kringle.transport.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.Sha256;
import io.kringle.common.io.Der;
import io.kringle.common.io.Pem;
import io.kringle.ring.Id;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates and reads X.509 certificates (RFC 5280) with ECDSA keys (RFC 5758). A node's id is a
 * subject alternative name: the URI {@code kringle:node:} followed by the id in hexadecimal.
 */
final class Certificates {
  static final String NODE = "kringle:node:";

  /** Marks the self-signed certificate of a client that presents an access token. */
  private static final String CLIENT = "kringle:client";

  static final String TAG = "kringle:tag:";

  /** "No well-defined expiration date" (RFC 5280, section 4.1.2.5). */
  static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

  private static final byte[] ECDSA_SHA256 = Der.sequence(Der.object("1.2.840.10045.4.3.2"));
  private static final String COMMON_NAME = "2.5.4.3";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String KEY_USAGE = "2.5.29.15";
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final String AUTHORITY_KEY_ID = "2.5.29.35";
  private static final byte DIGITAL_SIGNATURE = (byte) 0x80;
  private static final byte SIGN_CERTIFICATES = 0x04;
  private static final int URI = 6;
  static final int DNS = 2;
  static final int IP = 7;

  /** Matches IP addresses, which are never resolved. */
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  private static final int SERIAL_BITS = 127;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Certificates() {}

  /**
   * The fields of a certificate.
   *
   * @param isIssuer whether its key signs certificates; false for a node
   * @param uris alternative names
   * @param hosts further alternative names for HTTP clients: IP addresses and DNS names
   */
  record Content(
      String issuer,
      String subject,
      PublicKey key,
      Instant from,
      Instant until,
      boolean isIssuer,
      List<String> uris,
      List<String> hosts) {}

  static X509Certificate sign(Content content, SigningKey issuer) {
    return sign(randomSerial(), content, issuer);
  }

  /** Creates a certificate of an authority that may vouch only for the given hosts. */
  static X509Certificate constrained(Content content, Collection<String> hosts, SigningKey issuer) {
    byte[] constraints =
        extension(NAME_CONSTRAINTS, Der.truth(), NameConstraints.permitting(hosts));
    return sign(randomSerial(), content, issuer, constraints);
  }

  /** Creates a self-signed certificate. */
  static X509Certificate selfSigned(SigningKey key, Id id, BigInteger serial) {
    String name = id.toString();
    Content content =
        new Content(
            name, name, key.publicHalf(), Instant.EPOCH, NEVER, false, List.of(), List.of());
    return sign(serial, content, key);
  }

  /** Creates the certificate of a client that presents an access token. */
  static X509Certificate ofClient(SigningKey key) {
    String name = clientId(key.publicHalf()).toString();
    List<String> uris = List.of(CLIENT);
    return sign(
        new Content(name, name, key.publicHalf(), Instant.EPOCH, NEVER, false, uris, List.of()),
        key);
  }

  /** Returns the id of a client. It differs from the id that a member derives from the same key. */
  static Id clientId(PublicKey key) {
    MessageDigest digest = Sha256.newDigest();
    digest.update((CLIENT + "\0").getBytes(US_ASCII));
    return Id.fromBytes(digest.digest(key.getEncoded()), 0);
  }

  static BigInteger randomSerial() {
    return new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
  }

  private static X509Certificate sign(
      BigInteger serial, Content content, SigningKey issuer, byte[]... further) {
    byte[] statement =
        Der.sequence(
            Der.explicit(0, Der.integer(BigInteger.TWO)),
            Der.integer(serial),
            ECDSA_SHA256,
            name(content.issuer()),
            Der.sequence(Der.time(content.from()), Der.time(content.until())),
            name(content.subject()),
            content.key().getEncoded(),
            Der.explicit(3, extensions(content, issuer.publicHalf(), further)));
    byte[] signed = Der.sequence(statement, ECDSA_SHA256, Der.bits(0, issuer.signAsDer(statement)));
    return Pem.certificate(signed);
  }

  private static byte[] name(String common) {
    return Der.sequence(Der.set(Der.sequence(Der.object(COMMON_NAME), Der.text(common))));
  }

  private static byte[] extensions(Content content, PublicKey issuer, byte[][] further) {
    byte[] constraints = content.isIssuer() ? Der.sequence(Der.truth()) : Der.sequence();
    byte[] usage =
        content.isIssuer() ? Der.bits(2, SIGN_CERTIFICATES) : Der.bits(7, DIGITAL_SIGNATURE);
    // RFC 5280 requires both identifiers (sections 4.2.1.1 and 4.2.1.2), as do strict verifiers.
    byte[] subjectId = Der.octets(idOf(content.key()).toBytes());
    byte[] authorityId = Der.sequence(Der.implicit(0, idOf(issuer).toBytes()));
    Stream<byte[]> required =
        Stream.of(
            extension(BASIC_CONSTRAINTS, Der.truth(), constraints),
            extension(KEY_USAGE, Der.truth(), usage),
            extension(SUBJECT_KEY_ID, new byte[0], subjectId),
            extension(AUTHORITY_KEY_ID, new byte[0], authorityId));
    byte[][] names =
        Stream.concat(
                content.uris().stream().map(uri -> Der.implicit(URI, uri.getBytes(US_ASCII))),
                content.hosts().stream().map(Certificates::host))
            .toArray(byte[][]::new);
    Stream<byte[]> alternative =
        Stream.of(extension(ALTERNATIVE_NAMES, new byte[0], Der.sequence(names)))
            .filter(any -> names.length > 0);
    return Der.sequence(
        Stream.of(required, alternative, Stream.of(further))
            .flatMap(each -> each)
            .toArray(byte[][]::new));
  }

  private static byte[] host(String host) {
    return isAddress(host)
        ? Der.implicit(IP, address(host))
        : Der.implicit(DNS, host.getBytes(US_ASCII));
  }

  static boolean isAddress(String host) {
    return ADDRESS.matcher(host).matches();
  }

  static byte[] address(String host) {
    try {
      return InetAddress.getByName(host).getAddress();
    } catch (UnknownHostException malformed) {
      throw new IllegalArgumentException("'" + host + "' is not a valid IP address", malformed);
    }
  }

  private static byte[] extension(String object, byte[] critical, byte[] value) {
    return Der.sequence(Der.object(object), critical, Der.octets(value));
  }

  static String toPem(Collection<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      try {
        text.append(Pem.write(Pem.CERTIFICATE, certificate.getEncoded()));
      } catch (CertificateException impossible) {
        throw new IllegalStateException("cannot encode a certificate", impossible);
      }
    }
    return text.toString();
  }

  /** The first 160 bits of SHA-256 over a public key, as it stands in a certificate. */
  static Id idOf(PublicKey key) {
    return idOf(key.getEncoded());
  }

  private static Id idOf(byte[] bytes) {
    return Id.fromBytes(Sha256.newDigest().digest(bytes), 0);
  }

  /**
   * Returns the node id that a certificate names, or else the first 160 bits of SHA-256 over its
   * first DNS name. An external authority may be unable to name ids, and a DNS name survives key
   * renewal.
   */
  static Optional<Id> admittedId(X509Certificate certificate) {
    List<String> uris = names(certificate, URI).filter(uri -> uri.startsWith(NODE)).toList();
    try {
      if (uris.isEmpty()) {
        return names(certificate, DNS).findFirst().map(dns -> idOf(dns.getBytes(US_ASCII)));
      }
      return Optional.of(Id.ofHex(uris.get(0).substring(NODE.length())));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** Whether a certificate is that of a client with an access token. */
  static boolean isClient(X509Certificate certificate) {
    return names(certificate, URI).anyMatch(CLIENT::equals);
  }

  static boolean isGroup(X509Certificate certificate) {
    return names(certificate, URI).anyMatch(GroupCredential.URI::equals);
  }

  private static Stream<String> names(X509Certificate certificate, int kind) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? Stream.empty()
          : names.stream()
              .filter(name -> name.get(0).equals(kind))
              .map(name -> String.valueOf(name.get(1)));
    } catch (CertificateParsingException malformed) {
      return Stream.empty();
    }
  }

  /** Returns the subject's name, sanitized for logs. */
  static String subject(X509Certificate certificate) {
    String name = certificate.getSubjectX500Principal().getName();
    String common = name.startsWith("CN=") ? name.substring("CN=".length()) : name;
    return common.replaceAll("\\p{Cntrl}", "?");
  }
}
