package io.kringle.http.server;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides TLS 1.3 and 1.2 for a server. New connections pick up changed certificate files, which
 * are checked at most once a second. While the files do not match, as in the middle of a renewal,
 * the previous certificate stays in use. Thread-safe.
 */
public final class Tls {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final PemFiles files;

  private volatile PemFiles.Loaded loaded;

  /** Guarded by this, like the field below. */
  private List<FileTime> modified;

  private long lastCheck = System.nanoTime();

  /** Loads the files; throws {@link IllegalArgumentException} if they are unusable. */
  public Tls(PemFiles files) {
    this.files = files;
    try {
      modified = files.modified();
      loaded = files.load();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(explain(files, e), e);
    }
  }

  private static String explain(PemFiles files, Exception e) {
    return "cannot load the certificate %s with the key %s: %s"
        .formatted(
            files.chain(), files.key(), e instanceof IOException ? e.toString() : e.getMessage());
  }

  private synchronized SslContext current() {
    if (System.nanoTime() - lastCheck > CHECK_INTERVAL_NANOS) {
      lastCheck = System.nanoTime();
      try {
        List<FileTime> now = files.modified();
        if (!now.equals(modified)) {
          loaded = files.load();
          modified = now;
          LOG.info("HTTP reloaded its certificate from {}", files.chain());
        }
      } catch (IOException | GeneralSecurityException e) {
        LOG.warn("HTTP keeps its current certificate: {}", explain(files, e));
      }
    }
    return loaded.context();
  }

  /** Returns the DNS names and IP addresses in the certificate that is in use. */
  public List<String> hosts() {
    return loaded.hosts();
  }

  /** Returns the first handler of a connection. A plain HTTP client gets a plain error response. */
  ChannelHandler first() {
    return new OptionalSslHandler(current()) {
      @Override
      protected ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
        return ProtocolSniffer.rejecting("this port requires TLS: use https://");
      }
    };
  }
}
