package io.kringle.http.server;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Decides whether the clients that accept an HTTPS certificate would also accept its successor. */
final class Renewals {
  private static final List<String> SERVER_USAGES = List.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");
  private static final String RESTART = "; if that is intended, restart the node";

  private Renewals() {}

  /**
   * Throws if the next certificate must not replace the current one.
   *
   * @param names the hosts under which the node is configured to be reached
   * @param ringAuthorities the authorities that the node trusts for its peers
   */
  static void check(
      PemFiles.Loaded current,
      PemFiles.Loaded next,
      List<String> names,
      List<X509Certificate> ringAuthorities)
      throws GeneralSecurityException {
    if (next.chain().equals(current.chain())) {
      return;
    }
    checkValidity(next.chain().get(0));
    checkUsage(next.chain().get(0));
    checkHosts(current.hosts(), next.hosts(), names);
    checkAuthority(current.chain(), next.chain(), ringAuthorities);
  }

  private static void checkValidity(X509Certificate next) throws CertificateException {
    Instant now = Instant.now();
    Instant from = next.getNotBefore().toInstant();
    Instant until = next.getNotAfter().toInstant();
    require(!now.isAfter(until), "it expired at " + until + ": renew it");
    require(
        !now.isBefore(from), "it is not valid before " + from + ": wait, or correct the clocks");
  }

  private static void checkUsage(X509Certificate next) throws CertificateException {
    boolean[] keyUsage = next.getKeyUsage();
    List<String> purposes = next.getExtendedKeyUsage();
    require(
        (keyUsage == null || keyUsage[0])
            && (purposes == null || purposes.stream().anyMatch(SERVER_USAGES::contains)),
        "it is not for TLS servers: issue it with the usages digitalSignature and serverAuth");
  }

  private static void checkHosts(List<String> current, List<String> next, List<String> names)
      throws CertificateException {
    List<String> lost =
        (current.stream().anyMatch(host -> covers(next, host)) ? names : current)
            .stream()
                .filter(host -> covers(current, host) && !covers(next, host))
                .distinct()
                .toList();
    require(lost.isEmpty(), "it lacks the hosts " + lost + ": issue it with them" + RESTART);
  }

  private static boolean covers(List<String> hosts, String name) {
    String wildcard = name.replaceFirst("^[^.]+", "*");
    return hosts.stream()
        .map(host -> host.toLowerCase(Locale.ROOT))
        .anyMatch(host -> host.equalsIgnoreCase(name) || host.equalsIgnoreCase(wildcard));
  }

  /** Clients trust a self-signed certificate itself, so nothing tells what else they trust. */
  private static void checkAuthority(
      List<X509Certificate> current, List<X509Certificate> next, List<X509Certificate> ring)
      throws GeneralSecurityException {
    X509Certificate before = current.get(0);
    X509Certificate after = next.get(0);
    if (isIssuedBy(before, List.of(before))) {
      return;
    }
    List<X509Certificate> intermediates =
        current.stream().filter(each -> !isIssuedBy(each, List.of(each))).toList();
    require(
        next.size() > 1 || !isIssuedBy(after, intermediates),
        "it lacks the certificate of its issuer: append that to the file");
    boolean isTrusted =
        isIssuedBy(before, ring)
            ? isIssuedBy(after, ring)
            : next.stream().anyMatch(each -> sharesIssuer(each, current)) || isPublic(next);
    require(
        isTrusted,
        "it is from another authority, %s: issue it with the current one%s"
            .formatted(after.getIssuerX500Principal().getName(), RESTART));
  }

  private static boolean sharesIssuer(X509Certificate certificate, List<X509Certificate> chain) {
    return chain.stream()
        .anyMatch(
            each -> each.getIssuerX500Principal().equals(certificate.getIssuerX500Principal()));
  }

  private static boolean isIssuedBy(X509Certificate certificate, List<X509Certificate> issuers) {
    for (X509Certificate issuer : issuers) {
      try {
        certificate.verify(issuer.getPublicKey());
        return true;
      } catch (GeneralSecurityException other) {
        // The next issuer may have signed it.
      }
    }
    return false;
  }

  /** Returns whether the JDK's trust store accepts a chain. */
  private static boolean isPublic(List<X509Certificate> chain) throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init((KeyStore) null);
    try {
      ((X509TrustManager) trust.getTrustManagers()[0])
          .checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      return true;
    } catch (CertificateException untrusted) {
      return false;
    }
  }

  private static void require(boolean holds, String otherwise) throws CertificateException {
    if (!holds) {
      throw new CertificateException(otherwise);
    }
  }
}
