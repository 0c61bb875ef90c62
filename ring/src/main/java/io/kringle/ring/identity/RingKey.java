package io.kringle.ring.identity;

import io.kringle.ring.Id;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The key of a ring. Its holder, a person rather than a node, decides which nodes belong to the
 * ring, and gives each of them its place there. Immutable.
 */
public final class RingKey {
  /** What names and tags may consist of. */
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._=:-]{1,64}");

  /** Clocks differ, so a certificate is valid a little before it is issued. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  private final SigningKey key;
  private final X509Certificate certificate;

  private RingKey(SigningKey key, X509Certificate certificate) {
    this.key = key;
    this.certificate = certificate;
  }

  /**
   * Draws the key of a new ring.
   *
   * @param name for people; letters, digits and {@code . _ = : -}
   * @throws IllegalArgumentException if the name has other characters
   */
  public static RingKey create(String name, Instant now) {
    SigningKey key = SigningKey.create();
    // The key is part of the name: certificates of two rings of one name are told apart by it.
    String subject = word("name", name) + " ring " + key.id().brief();
    return new RingKey(
        key,
        Certificates.sign(
            new Certificates.Content(
                subject,
                subject,
                key.publicHalf(),
                now.minus(SKEW),
                Certificates.NEVER,
                true,
                List.of(),
                List.of()),
            key));
  }

  /**
   * Reads what {@link #toPem} has written.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  public static RingKey ofPem(String pem) {
    return new RingKey(SigningKey.ofPem(pem), Certificates.ofPem(pem).get(0));
  }

  /** The key with its certificate: for a file that only its holder can read. */
  public String toPem() {
    return key.toPem() + certificatePem();
  }

  X509Certificate certificate() {
    return certificate;
  }

  /** The certificate of the ring, which is no secret. */
  public String certificatePem() {
    return Certificates.toPem(List.of(certificate));
  }

  /** What the holder shows to machines that it has {@linkplain Invitation invited}. */
  public Credentials credentials() {
    return Credentials.ofRing(key, certificate);
  }

  /** What the ring is called in certificates. */
  public String name() {
    return Certificates.subject(certificate);
  }

  /**
   * Which node is admitted, and how.
   *
   * @param node its public key
   * @param keptId the id of a node that has its place already; empty: it is drawn at random, so
   *     that no node chooses a place beside a key
   * @param name for people; as that of a ring
   * @param validity until the certificate expires; at least a minute
   * @param tags for people and programs that read the certificate; as names
   * @param hosts names and addresses by which clients call the node, so that it can serve HTTPS
   *     with the same certificate; as names
   */
  public record Admission(
      PublicKey node,
      Optional<Id> keptId,
      String name,
      Duration validity,
      List<String> tags,
      List<String> hosts) {
    /** The same without tags and hosts. */
    public static Admission of(
        PublicKey node, Optional<Id> keptId, String name, Duration validity) {
      return new Admission(node, keptId, name, validity, List.of(), List.of());
    }

    /** Checks the ranges. */
    public Admission {
      // Nodes are listed and revoked by the text of their key, which is unique for Ed25519 only.
      if (!SigningKey.hasOneOwner(node)) {
        throw new IllegalArgumentException("the key of a node must be a valid Ed25519 key");
      }
      word("name", name);
      tags = List.copyOf(tags);
      tags.forEach(tag -> word("tag", tag));
      hosts = List.copyOf(hosts);
      hosts.forEach(host -> word("host", host));
      if (validity.compareTo(Duration.ofMinutes(1)) < 0) {
        throw new IllegalArgumentException("a certificate is valid for at least a minute");
      }
    }
  }

  /**
   * A node's admission.
   *
   * @param id its place on the ring
   * @param name what it is called
   * @param serial the number of its certificate
   * @param until when it expires
   * @param pem the certificate of the node, then that of the ring: the file that the node needs
   */
  public record Admitted(Id id, String name, BigInteger serial, Instant until, String pem) {}

  /** Signs the certificate of a node. */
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

  /** Revokes all certificates of a node key, including any that are issued later. */
  public Revocation revoke(PublicKey node, Instant now) {
    return Revocation.sign(SigningKey.text(node), now, key);
  }

  private static String word(String what, String text) {
    if (!WORD.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "the %s has 1 to 64 letters, digits or . _ = : -, not '%s'".formatted(what, text));
    }
    return text;
  }
}
