package io.kringle.ring.identity;

import io.kringle.ring.Id;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/** What the certificate of a peer proves. */
public sealed interface CertificateVerdict {

  /**
   * The peer is the node of this id.
   *
   * @param name what its issuer calls it; its public key's id where it has none
   * @param key its public key, as {@link SigningKey#text} gives it
   * @param issuer the trusted certificate that its own leads to; empty if the ring has no issuers
   * @param until when the certificate expires
   */
  record Proven(Id id, String name, String key, Optional<X509Certificate> issuer, Instant until)
      implements CertificateVerdict {}

  /**
   * The peer has proven nothing that counts here.
   *
   * @param reason why, for a person on either side
   */
  record Unproven(String reason) implements CertificateVerdict {}
}
