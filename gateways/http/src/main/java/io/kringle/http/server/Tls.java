package io.kringle.http.server;

import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * Provides TLS 1.3 and 1.2 for a server. New connections use the certificate of the last
 * {@linkplain #reload reload} that has passed the checks of {@link Renewals}. Thread-safe.
 */
public final class Tls {
  private static final Logger LOG = Logs.get(Tls.class);

  private final PemFiles files;
  private final List<String> names;
  private volatile PemFiles.Loaded loaded;

  /** Guarded by this. Empty after a refusal, so that the files are read again. */
  private List<FileTime> modified;

  /**
   * Loads the files; throws {@link IllegalArgumentException} if they are unusable.
   *
   * @param names the hosts that a renewed certificate must not drop
   */
  public Tls(PemFiles files, List<String> names) {
    this.files = files;
    this.names = List.copyOf(names);
    try {
      modified = files.modified();
      loaded = files.load();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(explain(files, e), e);
    }
  }

  private static String explain(PemFiles files, Exception e) {
    String reason =
        e instanceof SSLException
            ? "each certificate in the file must be followed by that of its issuer"
            : FileFailures.explain(e);
    return "cannot load the certificate %s with the key %s: %s"
        .formatted(files.chain(), files.key(), reason);
  }

  /** Adopts changed files, or returns why they cannot work. Blocks. */
  public synchronized Optional<String> reload(List<X509Certificate> ringAuthorities) {
    try {
      List<FileTime> now = files.modified();
      if (!now.equals(modified)) {
        PemFiles.Loaded next = files.load();
        Renewals.check(loaded, next, names, ringAuthorities);
        loaded = next;
        modified = now;
        LOG.info("HTTP reloaded its certificate from {}", files.chain());
      }
      return Optional.empty();
    } catch (IOException | GeneralSecurityException e) {
      modified = List.of();
      return Optional.of("HTTP keeps its current certificate: " + explain(files, e));
    }
  }

  /** Returns the DNS names and IP addresses in the certificate that is in use. */
  public List<String> hosts() {
    return loaded.hosts();
  }

  /** Returns the first handler of a connection. A plain HTTP client gets a plain error response. */
  ChannelHandler first() {
    return new OptionalSslHandler(loaded.context()) {
      @Override
      protected ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
        return new ProtocolSniffer(Optional.of("this port requires TLS: use https://"));
      }
    };
  }
}
