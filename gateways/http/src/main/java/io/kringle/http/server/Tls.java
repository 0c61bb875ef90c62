package io.kringle.http.server;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS 1.3 and 1.2 for the connections of a server. The certificate may change while the server
 * runs: new connections get the new one. Thread-safe.
 */
public final class Tls {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final String[] VERSIONS = {"TLSv1.3", "TLSv1.2"};

  /** Between two looks whether there is a new certificate. */
  private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final PemFiles files;

  /** Guarded by this, as all that follows. */
  private HttpCertificate certificate;

  private SslContext context;
  private long lastCheck = System.nanoTime();

  /**
   * TLS with the certificate of two files, which are looked at again for new connections, once a
   * second at the most.
   *
   * @throws IllegalArgumentException if the certificate or its key cannot be used
   */
  public Tls(PemFiles files) {
    this.files = files;
    certificate = files.latest();
    try {
      context = context(certificate);
    } catch (SSLException unusable) {
      throw new IllegalArgumentException(
          certificate + " cannot be used: " + unusable.getMessage(), unusable);
    }
  }

  private static SslContext context(HttpCertificate certificate) throws SSLException {
    return SslContextBuilder.forServer(
            certificate.key(), certificate.chain().toArray(X509Certificate[]::new))
        .sslProvider(SslProvider.JDK)
        .protocols(VERSIONS)
        .build();
  }

  private synchronized SslContext current() {
    long now = System.nanoTime();
    if (now - lastCheck > CHECK_INTERVAL_NANOS) {
      lastCheck = now;
      HttpCertificate latest = files.latest();
      if (!latest.equals(certificate)) {
        certificate = latest;
        try {
          context = context(latest);
          LOG.info("HTTP shows {} from now on", latest);
        } catch (SSLException unusable) {
          LOG.warn("HTTP goes on with its certificate: {} cannot be used", latest, unusable);
        }
      }
    }
    return context;
  }

  /**
   * The first handler of a connection. A client that speaks plain HTTP gets an answer in plain
   * HTTP, which tells it so.
   */
  ChannelHandler first() {
    return new OptionalSslHandler(current()) {
      @Override
      protected ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
        return ProtocolSniffer.rejecting("this port speaks TLS: the address begins with https://");
      }
    };
  }
}
