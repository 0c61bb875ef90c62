package io.kringle.transport.identity;

import io.kringle.common.io.Pem;
import io.kringle.ring.Id;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A node's private key, certificate chain and trusted issuers. Immutable.
 *
 * <p>There are five kinds: a bare key, whose hash is the id; the key of a client that has an access
 * token; a key with proof of work; a certificate from the ring key, which assigns the id; and a
 * certificate from the operator's own authority. The holder of a ring key is not a node, and
 * presents the ring's certificate.
 */
public final class Credentials {

  private final PrivateKey key;
  private final List<X509Certificate> chain;
  private final Id id;
  private final Issuers issuers;
  private final Optional<ProofOfWork> requiredWork;

  private Credentials(
      PrivateKey key,
      List<X509Certificate> chain,
      Id id,
      Issuers issuers,
      Optional<ProofOfWork> requiredWork) {
    this.key = key;
    this.chain = chain;
    this.id = id;
    this.issuers = issuers;
    this.requiredWork = requiredWork;
  }

  /** Creates self-signed credentials; the id is derived from the key. */
  public static Credentials of(SigningKey key) {
    X509Certificate own = Certificates.selfSigned(key, key.id(), Certificates.randomSerial());
    return new Credentials(
        key.privateKey(), List.of(own), key.id(), Issuers.NONE, Optional.empty());
  }

  /**
   * Creates the credentials of a client that presents an access token. The id is derived from the
   * key.
   *
   * @param issuers the certificates of the ring's authorities, as PEM. If some are those of nodes,
   *     as in a member's {@code node.crt}, these are skipped
   * @throws IllegalArgumentException if it is malformed, or has no certificate of an authority
   */
  public static Credentials ofClient(SigningKey key, String issuers) {
    Id id = Certificates.clientId(key.publicHalf());
    List<X509Certificate> own = List.of(Certificates.ofClient(key));
    return new Credentials(key.privateKey(), own, id, Issuers.NONE, Optional.empty())
        .trusting(issuers);
  }

  /**
   * Creates credentials for a public ring; the id is derived from the key and the nonce.
   *
   * @param nonce the result of {@link ProofOfWork#search}; becomes the certificate's serial number
   * @param requiredWork the proof of work that peers need
   */
  public static Credentials withProofOfWork(SigningKey key, long nonce, ProofOfWork requiredWork) {
    Id id = ProofOfWork.id(key, nonce);
    X509Certificate own = Certificates.selfSigned(key, id, BigInteger.valueOf(nonce));
    return new Credentials(
        key.privateKey(), List.of(own), id, Issuers.NONE, Optional.of(requiredWork));
  }

  /**
   * Creates credentials from a certificate that a ring key has issued.
   *
   * @param admission the result of {@link RingKey#admit}: the node's certificate, then the ring's
   * @throws IllegalArgumentException if it is malformed, or belongs to another node; the message
   *     continues a sentence that names the file
   */
  public static Credentials admitted(SigningKey key, String admission) {
    List<X509Certificate> chain = Pem.certificates(admission);
    if (chain.size() < 2) {
      throw new IllegalArgumentException(
          "the credentials lack the certificate of the ring key that issued them");
    }
    List<X509Certificate> issuer = chain.subList(chain.size() - 1, chain.size());
    return checked(key.privateKey(), chain, new Issuers(issuer));
  }

  /**
   * Creates the credentials of a member of a group; the id is derived from the member's key.
   *
   * @param credential the result of {@link RingKey#admitGroup}; certificates of further ring keys
   *     may follow
   * @throws IllegalArgumentException if it is malformed
   */
  public static Credentials ofGroup(SigningKey key, String credential) {
    List<X509Certificate> chain = GroupCredential.chain(key, credential);
    return new Credentials(key.privateKey(), chain, key.id(), Issuers.NONE, Optional.empty())
        .trusting(credential);
  }

  /** Returns the public key by which the ring key revokes this node: its group's, or its own. */
  public String admittedKey() {
    return SigningKey.text(GroupCredential.in(chain).orElse(chain.get(0)).getPublicKey());
  }

  /** Returns the name of the group that has admitted this node, if any. */
  public Optional<String> group() {
    return GroupCredential.in(chain).map(Certificates::subject);
  }

  /**
   * Returns the same credentials, trusting further ring keys as well.
   *
   * @param pem certificates of ring keys; certificates of nodes among them are skipped
   * @throws IllegalArgumentException if it is malformed, or has no certificate of a ring key
   */
  public Credentials trusting(String pem) {
    List<X509Certificate> ringKeys =
        Pem.certificates(pem).stream().filter(each -> each.getBasicConstraints() >= 0).toList();
    if (ringKeys.isEmpty()) {
      throw new IllegalArgumentException(
          "it contains no certificate of a ring key (the ring's certificate authority)");
    }
    return new Credentials(key, chain, id, issuers.with(ringKeys), requiredWork);
  }

  /** Returns the authorities that the node trusts. */
  public List<X509Certificate> authorities() {
    return issuers.certificates();
  }

  public List<String> issuerNames() {
    return issuers.names();
  }

  /** Creates the credentials of a ring key's holder, which accept any peer. */
  static Credentials ofRing(SigningKey key, X509Certificate ring) {
    return new Credentials(
        key.privateKey(), List.of(ring), key.id(), Issuers.NONE, Optional.empty());
  }

  /**
   * Creates credentials from a certificate that an external authority has issued.
   *
   * @param key an RSA, EC or Ed25519 private key, as unencrypted PEM
   * @param chain the node's certificate, then any intermediates, as PEM
   * @param authorities the trusted authorities, as PEM
   * @throws IllegalArgumentException if an argument is malformed, or key and chain do not match
   */
  public static Credentials issued(String key, String chain, String authorities) {
    List<X509Certificate> own = Pem.certificates(chain);
    PrivateKey secret = Pem.privateKey(key, own.get(0).getPublicKey());
    return checked(secret, own, new Issuers(Pem.certificates(authorities)));
  }

  private static Credentials checked(PrivateKey key, List<X509Certificate> chain, Issuers issuers) {
    X509Certificate node = chain.get(0);
    if (!Pem.isPair(key, node.getPublicKey())) {
      throw new IllegalArgumentException("its certificate belongs to another key");
    }
    Id id =
        Certificates.admittedId(node)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "its certificate names neither a node nor a host (%s… or a DNS name)"
                        .formatted(Certificates.NODE)));
    return new Credentials(key, List.copyOf(chain), id, issuers, Optional.empty());
  }

  public Id id() {
    return id;
  }

  /** Whether these are the credentials of a client that presents an access token. */
  public boolean isClient() {
    return Certificates.isClient(chain.get(0));
  }

  /** Returns when the certificate expires; a self-signed one never does. */
  public Instant until() {
    return chain.get(0).getNotAfter().toInstant();
  }

  /** Returns the total validity period of the certificate. */
  public Duration validity() {
    return Duration.between(chain.get(0).getNotBefore().toInstant(), until());
  }

  /** Verifies the chain of a peer that has proven to hold the first certificate's key. */
  CertificateVerdict check(List<X509Certificate> shown, Revocations revocations, Instant now) {
    X509Certificate node = shown.get(0);
    if (isClient()
        && !Certificates.isClient(node)
        && node.getIssuerX500Principal().equals(node.getSubjectX500Principal())) {
      return new CertificateVerdict.Unproven(
          "the node has no certificate, so it would not enforce the access token: admit the members"
              + " with 'kringle ring-key admit', or start the client without a token");
    }
    return requiredWork
        .map(work -> work.check(shown.get(0)))
        .orElseGet(() -> issuers.check(shown, revocations, now));
  }

  PrivateKey key() {
    return key;
  }

  List<X509Certificate> chain() {
    return chain;
  }

  Issuers issuers() {
    return issuers;
  }
}
