package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Creates the TLS context that verifies the certificate of a node. */
final class TrustedIssuers {
  private TrustedIssuers() {}

  /** Trusts only the issuers in a PEM file or, without a file, the JDK's trust store. */
  static SSLContext context(Optional<Path> file) {
    try {
      return file.isPresent() ? trusting(file.get()) : SSLContext.getDefault();
    } catch (IOException | GeneralSecurityException unusable) {
      String source = file.map(Path::toString).orElse("the JDK");
      throw CommandFailure.usage(
          "cannot read certificates from " + source + ": " + FileFailures.explain(unusable));
    }
  }

  private static SSLContext trusting(Path file) throws IOException, GeneralSecurityException {
    KeyStore issuers = KeyStore.getInstance(KeyStore.getDefaultType());
    issuers.load(null, null);
    try (InputStream certificates = TextInput.open(file)) {
      for (Certificate each :
          CertificateFactory.getInstance("X.509").generateCertificates(certificates)) {
        issuers.setCertificateEntry(String.valueOf(issuers.size()), each);
      }
    }
    if (issuers.size() == 0) {
      throw new GeneralSecurityException("the file contains no certificates");
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(issuers);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
