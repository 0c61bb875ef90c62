package io.kringle.beside.compare;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate for the loopback address, which all servers of a cluster share. */
record ServerCertificate(Path certificate, Path key) {
  /** Creates the two PEM files with {@code openssl}. */
  static ServerCertificate create(Path directory) throws IOException, InterruptedException {
    String options =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
            + " -subj /CN=bench -addext subjectAltName=IP:127.0.0.1,DNS:localhost"
            + " -keyout server.key -out server.crt";
    Deployment.run(new ProcessBuilder(options.split(" ")).directory(directory.toFile()));
    return new ServerCertificate(directory.resolve("server.crt"), directory.resolve("server.key"));
  }

  /** Returns the context of a client that trusts only this certificate. */
  SSLContext clientContext() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream pem = Files.newInputStream(certificate)) {
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
