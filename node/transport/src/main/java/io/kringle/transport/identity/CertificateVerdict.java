package io.kringle.transport.identity;

import io.kringle.ring.Id;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/** The result of verifying a peer's certificate. */
public sealed interface CertificateVerdict {

  /**
   * The certificate proves that the peer has this id.
   *
   * @param name the name that the issuer gave it; by default the id of its public key
   * @param key its public key, or its group's, in the form of {@link SigningKey#text}
   * @param issuer the trust anchor of its chain; empty if the ring has no issuers
   * @param until when the certificate expires
   */
  record Proven(Id id, String name, String key, Optional<X509Certificate> issuer, Instant until)
      implements CertificateVerdict {}

  /** The peer is a client with a key of its own. It has this id, but needs an access token. */
  record ClientKey(Id id) implements CertificateVerdict {}

  /**
   * The certificate is rejected, for a reason that both sides log.
   *
   * @param revocation the evidence, if the certificate was revoked
   */
  record Unproven(String reason, Optional<Revocation> revocation) implements CertificateVerdict {
    public Unproven(String reason) {
      this(reason, Optional.empty());
    }
  }
}
