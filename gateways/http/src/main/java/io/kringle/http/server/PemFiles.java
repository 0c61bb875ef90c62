package io.kringle.http.server;

import io.kringle.common.io.Libc;
import io.kringle.common.io.Pem;
import io.kringle.common.io.TextInput;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads a certificate chain and its private key from two PEM files.
 *
 * @param chain the certificate, followed by those of its issuers
 * @param key the private key, unencrypted
 */
public record PemFiles(Path chain, Path key) {

  /** The kinds dNSName and iPAddress of alternative names (RFC 5280, section 4.2.1.6). */
  private static final List<Object> HOST_KINDS = List.of(2, 7);

  List<FileTime> modified() throws IOException {
    return List.of(Files.getLastModifiedTime(chain), Files.getLastModifiedTime(key));
  }

  /** A TLS context, its certificates, and the DNS names and IP addresses in the first. */
  record Loaded(SslContext context, List<X509Certificate> chain, List<String> hosts) {}

  Loaded load() throws IOException, GeneralSecurityException {
    List<X509Certificate> certificates = Pem.certificates(chain);
    PublicKey publicKey = certificates.get(0).getPublicKey();
    PrivateKey privateKey;
    try {
      privateKey = Pem.privateKey(TextInput.read(key), publicKey);
    } catch (IllegalArgumentException unusable) {
      throw new GeneralSecurityException(key + ": " + unusable.getMessage(), unusable);
    }
    if (!Pem.isPair(privateKey, publicKey)) {
      throw new GeneralSecurityException("the key does not match the certificate");
    }
    SslContext context =
        SslContextBuilder.forServer(privateKey, certificates)
            .sslProvider(providerFor(privateKey))
            .protocols("TLSv1.3", "TLSv1.2")
            .build();
    return new Loaded(context, certificates, hosts(certificates.get(0)));
  }

  /** The JDK needs over 10 ms for a handshake. Netty cannot pass an Ed25519 key to BoringSSL. */
  private static SslProvider providerFor(PrivateKey key) {
    boolean isSupported = List.of("EC", "RSA").contains(key.getAlgorithm());
    return isSupported && !Libc.isMusl() && OpenSsl.isAvailable()
        ? SslProvider.OPENSSL
        : SslProvider.JDK;
  }

  private static List<String> hosts(X509Certificate certificate) throws GeneralSecurityException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .filter(name -> HOST_KINDS.contains(name.get(0)))
        .map(name -> String.valueOf(name.get(1)))
        .toList();
  }
}
