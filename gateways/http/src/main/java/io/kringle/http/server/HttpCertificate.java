package io.kringle.http.server;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The certificate that the server shows its clients.
 *
 * @param key the private key of the first certificate
 * @param chain the certificate, and those that lead from it to an issuer that clients trust
 */
record HttpCertificate(PrivateKey key, List<X509Certificate> chain) {
  /** Copies the list. */
  HttpCertificate {
    chain = List.copyOf(chain);
  }

  /** Returns whose certificate it is, and nothing of the key. */
  @Override
  public String toString() {
    return "the certificate of " + chain.get(0).getSubjectX500Principal();
  }
}
