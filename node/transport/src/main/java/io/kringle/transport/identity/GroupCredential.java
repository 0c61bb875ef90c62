package io.kringle.transport.identity;

import io.kringle.common.io.Pem;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * A secret file that lets any number of nodes join a ring: a key, its certificate from the ring's
 * CA, and the certificates of the trusted CAs. Each member signs a certificate for its own key with
 * it.
 *
 * <p>The group's certificate is not that of an authority, like the issuer of a proxy certificate
 * (RFC 3820). So it cannot create further issuers, and no HTTPS client accepts what it signs. Nodes
 * read nothing but the key from a member's certificate, and derive the id from that key.
 */
final class GroupCredential {
  /** The alternative name that marks the certificate of a group. */
  static final String URI = "kringle:group";

  private GroupCredential() {}

  /** Returns the certificate of the group that has admitted the holder of a chain, if any. */
  static Optional<X509Certificate> in(List<X509Certificate> chain) {
    return chain.stream().skip(1).findFirst().filter(Certificates::isGroup);
  }

  /**
   * Returns the chain of a member: its new certificate, and the group's.
   *
   * @throws IllegalArgumentException if the text is no credential
   */
  static List<X509Certificate> chain(SigningKey member, String credential) {
    X509Certificate group = Pem.certificates(credential).get(0);
    if (!Certificates.isGroup(group)) {
      throw new IllegalArgumentException("it does not begin with the certificate of a group");
    }
    SigningKey key = SigningKey.ofPem(credential);
    if (!key.publicHalf().equals(group.getPublicKey())) {
      throw new IllegalArgumentException("its certificate belongs to another key");
    }
    Certificates.Content content =
        new Certificates.Content(
            Certificates.subject(group),
            member.id().toString(),
            member.publicHalf(),
            group.getNotBefore().toInstant(),
            group.getNotAfter().toInstant(),
            false,
            List.of(),
            List.of());
    return List.of(Certificates.sign(content, key), group);
  }

  /** Returns whether the group has signed a certificate, whose key nobody else can use. */
  static boolean hasAdmitted(X509Certificate group, X509Certificate member) {
    try {
      member.verify(group.getPublicKey());
      return SigningKey.isValid(member.getPublicKey());
    } catch (GeneralSecurityException forged) {
      return false;
    }
  }
}
