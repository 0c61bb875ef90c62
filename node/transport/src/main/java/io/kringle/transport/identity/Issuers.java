package io.kringle.transport.identity;

import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The trust anchors that admit nodes to a ring: ring keys, or the operator's own certificate
 * authorities. Without any, a node is identified by its key alone. Immutable.
 */
final class Issuers {
  static final Issuers NONE = new Issuers(List.of());

  private final Set<X509Certificate> certificates;
  private final Set<TrustAnchor> anchors;

  Issuers(Collection<X509Certificate> certificates) {
    this.certificates = Set.copyOf(certificates);
    this.anchors =
        this.certificates.stream()
            .map(certificate -> new TrustAnchor(certificate, null))
            .collect(Collectors.toUnmodifiableSet());
  }

  /** The issuer that has signed a message, if any. */
  Optional<X509Certificate> signer(byte[] message, byte[] signature) {
    return certificates.stream()
        .filter(issuer -> SigningKey.isSigned(issuer.getPublicKey(), message, signature))
        .findFirst();
  }

  /** Compares keys, since an authority may renew its own certificate. */
  boolean contains(X509Certificate issuer) {
    return certificates.stream().anyMatch(own -> own.getPublicKey().equals(issuer.getPublicKey()));
  }

  Issuers with(Collection<X509Certificate> more) {
    return new Issuers(Stream.concat(certificates.stream(), more.stream()).toList());
  }

  List<X509Certificate> certificates() {
    return List.copyOf(certificates);
  }

  List<String> names() {
    return certificates.stream().map(Certificates::subject).distinct().sorted().toList();
  }

  /** Verifies the chain of a peer that has proven to hold the first certificate's key. */
  CertificateVerdict check(List<X509Certificate> chain, Revocations revocations, Instant now) {
    X509Certificate node = chain.get(0);
    if (anchors.isEmpty()) {
      return proven(Certificates.idOf(node.getPublicKey()), node, Optional.empty());
    }
    if (Certificates.isClient(node)) {
      return SigningKey.isValid(node.getPublicKey())
          ? new CertificateVerdict.ClientKey(Certificates.clientId(node.getPublicKey()))
          : unproven(node, "has no valid P-256 key");
    }
    List<X509Certificate> path =
        chain.stream().filter(certificate -> !contains(certificate)).toList();
    if (contains(node)) {
      return new Unproven(
          "the certificate of a ring key (the issuer) cannot be used as a node certificate");
    }
    Optional<X509Certificate> group = GroupCredential.in(chain);
    X509Certificate admitted = group.orElse(node);
    if (group.isPresent() && !GroupCredential.hasAdmitted(admitted, node)) {
      return unproven(admitted, "has not signed the node's key");
    }
    try {
      X509Certificate issuer = validate(group.map(List::of).orElse(path), now);
      Optional<Revocation> revocation =
          revocations.find(SigningKey.text(admitted.getPublicKey()), issuer);
      if (revocation.isPresent()) {
        return new Unproven(unproven(admitted, "was revoked").reason(), revocation);
      }
      // Whatever id a group has written into a certificate, only the key counts.
      return group
          .map(any -> Certificates.idOf(node.getPublicKey()))
          .or(() -> Certificates.admittedId(node))
          .<CertificateVerdict>map(id -> proven(id, admitted, Optional.of(issuer)))
          .orElseGet(() -> unproven(node, "contains no node id"));
    } catch (CertPathValidatorException refused) {
      return unproven(admitted, describe(refused, admitted, now));
    } catch (GeneralSecurityException malformed) {
      return unproven(admitted, "cannot be checked: " + malformed.getMessage());
    }
  }

  private static Proven proven(Id id, X509Certificate node, Optional<X509Certificate> issuer) {
    return new Proven(
        id,
        Certificates.subject(node),
        SigningKey.text(node.getPublicKey()),
        issuer,
        node.getNotAfter().toInstant());
  }

  private static Unproven unproven(X509Certificate node, String problem) {
    String kind = Certificates.isGroup(node) ? "credential of the group" : "certificate of";
    return new Unproven("the %s '%s' %s".formatted(kind, Certificates.subject(node), problem));
  }

  private X509Certificate validate(List<X509Certificate> path, Instant now)
      throws GeneralSecurityException {
    PKIXParameters parameters = new PKIXParameters(anchors);
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(now));
    CertPath certPath = CertificateFactory.getInstance("X.509").generateCertPath(path);
    PKIXCertPathValidatorResult result =
        (PKIXCertPathValidatorResult)
            CertPathValidator.getInstance("PKIX").validate(certPath, parameters);
    return result.getTrustAnchor().getTrustedCert();
  }

  private static String describe(
      CertPathValidatorException refused, X509Certificate node, Instant now) {
    CertPathValidatorException.Reason reason = refused.getReason();
    if (reason == BasicReason.EXPIRED) {
      return "expired at %s: renew it ('kringle ring-key renew'), or correct the clocks"
          .formatted(node.getNotAfter().toInstant());
    } else if (reason == BasicReason.NOT_YET_VALID) {
      return "is not valid before %s, and the checking node's date is %s: correct the clocks"
          .formatted(node.getNotBefore().toInstant(), LocalDate.ofInstant(now, ZoneOffset.UTC));
    } else if (reason == PKIXReason.NO_TRUST_ANCHOR
        && node.getIssuerX500Principal().equals(node.getSubjectX500Principal())) {
      return "is self-signed: admit a member with 'kringle ring-key admit', or give a client an"
          + " access token (kringle.token) and the ring's certificate"
          + " (kringle.security.issuers)";
    } else if (reason == PKIXReason.NO_TRUST_ANCHOR) {
      return "belongs to another ring: its issuer is " + node.getIssuerX500Principal().getName();
    } else if (reason == BasicReason.INVALID_SIGNATURE) {
      return "has an invalid signature";
    }
    return "is invalid: " + refused.getMessage();
  }
}
