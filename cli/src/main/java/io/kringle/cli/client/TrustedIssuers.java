package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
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
    for (Certificate each : Pem.certificates(file)) {
      issuers.setCertificateEntry(String.valueOf(issuers.size()), each);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(issuers);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
