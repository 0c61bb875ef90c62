package io.kringle.transport.identity;

import io.kringle.common.io.Pem;
import io.kringle.ring.Id;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The certificate authority of a ring. Its holder, a person rather than a node, admits nodes and
 * assigns their ids. Immutable.
 */
public final class RingKey {
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._=:-]{1,64}");

  /** Certificates are backdated by this much, to allow for clock skew. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  private final SigningKey key;
  private final X509Certificate certificate;

  private RingKey(SigningKey key, X509Certificate certificate) {
    this.key = key;
    this.certificate = certificate;
  }

  /**
   * Generates the key of a new ring.
   *
   * @param name a display name of letters, digits and {@code . _ = : -}
   * @throws IllegalArgumentException if the name has other characters
   */
  public static RingKey create(String name, Instant now) {
    SigningKey key = SigningKey.create();
    // The key id distinguishes the certificates of two rings with the same name.
    String subject = word("name", name) + " ring " + key.id().brief();
    return new RingKey(
        key, Certificates.sign(authority(subject, subject, key, now.minus(SKEW)), key));
  }

  private static Certificates.Content authority(
      String issuer, String subject, SigningKey key, Instant from) {
    return new Certificates.Content(
        issuer, subject, key.publicHalf(), from, Certificates.NEVER, true, List.of(), List.of());
  }

  /**
   * Generates the next key of this ring. This key certifies it, so whoever trusts this key also
   * accepts the nodes that the next one admits.
   */
  public RingKey successor(Instant now) {
    RingKey next = create(name().replaceFirst(" .*", ""), now);
    return new RingKey(
        next.key,
        Certificates.sign(authority(name(), next.name(), next.key, now.minus(SKEW)), key));
  }

  /**
   * Parses the output of {@link #toPem}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static RingKey ofPem(String pem) {
    return new RingKey(SigningKey.ofPem(pem), Pem.certificates(pem).get(0));
  }

  /**
   * Returns the private key and its certificate. Only the holder may be able to read the result.
   */
  public String toPem() {
    return key.toPem() + certificatePem();
  }

  X509Certificate certificate() {
    return certificate;
  }

  /**
   * Returns the certificate that clients should trust. Browsers and curl let it vouch only for the
   * given hosts. Nodes and Java clients use only its key, so they also accept later hosts.
   */
  public String authorityPem(Collection<String> hosts) {
    Certificates.Content content =
        authority(name(), name(), key, certificate.getNotBefore().toInstant());
    return Certificates.toPem(List.of(Certificates.constrained(content, hosts, key)));
  }

  /** Returns whether a text has certificates of this key, and of no other. */
  public boolean isAuthority(String pem) {
    try {
      return Pem.certificates(pem).stream()
          .allMatch(each -> each.getPublicKey().equals(key.publicHalf()));
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /** Returns the certificate that follows a node's own in its chain. It is public. */
  public String certificatePem() {
    return Certificates.toPem(List.of(certificate));
  }

  /**
   * Returns the credentials that the holder presents to {@linkplain Invitation invited} machines.
   */
  public Credentials credentials() {
    return Credentials.ofRing(key, certificate);
  }

  public String name() {
    return Certificates.subject(certificate);
  }

  /**
   * The content of a node certificate. Name, tags and hosts follow the rule for ring names.
   *
   * @param node the node's public key
   * @param keptId the id to certify; if empty, the id is random
   * @param validity at least a minute
   * @param tags for people and programs that read the certificate
   * @param hosts the names and addresses that clients use, so that the certificate also serves
   *     HTTPS
   */
  public record Admission(
      PublicKey node,
      Optional<Id> keptId,
      String name,
      Duration validity,
      List<String> tags,
      List<String> hosts) {
    public static Admission of(
        PublicKey node, Optional<Id> keptId, String name, Duration validity) {
      return new Admission(node, keptId, name, validity, List.of(), List.of());
    }

    public Admission {
      // Nodes are listed and revoked by the text of their key, which only a valid key has to
      // itself.
      if (!SigningKey.isValid(node)) {
        throw new IllegalArgumentException("the key of a node must be a valid P-256 key");
      }
      word("name", name);
      tags = List.copyOf(tags);
      tags.forEach(tag -> word("tag", tag));
      hosts = List.copyOf(hosts);
      hosts.forEach(host -> word("host", host));
      if (validity.compareTo(Duration.ofMinutes(1)) < 0) {
        throw new IllegalArgumentException("a certificate must be valid for at least a minute");
      }
    }
  }

  /**
   * An issued node certificate.
   *
   * @param until when it expires
   * @param pem the node's certificate, then the ring's: the file that the node needs
   */
  public record Admitted(Id id, String name, BigInteger serial, Instant until, String pem) {}

  /** Issues the certificate of a member, which may also run as a client. */
  public Admitted admit(Admission admission, Instant now) {
    Id id = admission.keptId().orElseGet(() -> Id.random(new SecureRandom()));
    Instant until = now.plus(admission.validity());
    Stream<String> tags = admission.tags().stream().map(tag -> Certificates.TAG + tag);
    X509Certificate node =
        Certificates.sign(
            new Certificates.Content(
                name(),
                admission.name(),
                admission.node(),
                now.minus(SKEW),
                until,
                false,
                Stream.concat(Stream.of(Certificates.NODE + id), tags).toList(),
                admission.hosts()),
            key);
    return new Admitted(
        id,
        admission.name(),
        node.getSerialNumber(),
        until,
        Certificates.toPem(List.of(node, certificate)));
  }

  /**
   * Issues a credential that admits any number of members. {@link Admitted#pem} is the secret file.
   *
   * @param group a new key
   * @param admission for that key; its id, tags and hosts are ignored
   */
  public Admitted admitGroup(SigningKey group, Admission admission, Instant now) {
    Instant until = now.plus(admission.validity());
    Certificates.Content content =
        new Certificates.Content(
            name(),
            admission.name(),
            group.publicHalf(),
            now.minus(SKEW),
            until,
            false,
            List.of(GroupCredential.URI),
            List.of());
    X509Certificate issued = Certificates.sign(content, key);
    String pem = group.toPem() + Certificates.toPem(List.of(issued, certificate));
    return new Admitted(group.id(), admission.name(), issued.getSerialNumber(), until, pem);
  }

  /**
   * Revokes all certificates of the key of a node or group, including any that are issued later.
   */
  public Revocation revoke(PublicKey node, Instant now) {
    return Revocation.sign(SigningKey.text(node), now, key);
  }

  /** Returns the signature of a statement, whose text must differ from that of a revocation. */
  public byte[] sign(byte[] statement) {
    return key.sign(statement);
  }

  private static String word(String what, String text) {
    if (!WORD.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "the %s must have 1 to 64 letters, digits or . _ = : -, was '%s'".formatted(what, text));
    }
    return text;
  }
}
