package io.kringle.http;

import io.kringle.auth.Authenticator;
import io.kringle.auth.Tokens;
import io.kringle.http.server.PemFiles;
import io.kringle.http.server.Tls;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewaySettings;
import io.kringle.spi.HttpSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What keeps callers out that should not get in, as the settings of a node say.
 *
 * @param tokens those of the ring
 * @param tls of the connections; empty: they are plain
 */
record Security(BrowserRules browsers, Tokens tokens, AccessCheck access, Optional<Tls> tls) {
  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  /**
   * That of a node.
   *
   * @param at where the node is going to listen
   * @throws IllegalArgumentException if the settings do not allow to serve HTTP there
   */
  static Security of(FrontendContext context, HttpSettings settings, InetSocketAddress at) {
    GatewaySettings gateway = settings.gateway();
    GatewaySettings.Tls files = gateway.tls();
    Optional<Tls> tls =
        files
            .certificates()
            .map(chain -> new PemFiles(Path.of(chain), Path.of(files.key().orElseThrow())))
            .map(Tls::new);
    List<String> names = new ArrayList<>(gateway.allowedHosts());
    names.addAll(settings.names());
    BrowserRules browsers =
        new BrowserRules(
            new HostNames(at, names),
            tls.isPresent() ? "https://" : "http://",
            gateway.allowedOrigins());
    Tokens tokens = Tokens.of(context);
    Optional<Authenticator> authenticator = authenticator(context, settings, at);
    if (authenticator.isPresent() && tls.isEmpty() && !isLocal(at)) {
      LOG.warn(
          "HTTP on {} takes tokens without TLS, so that they can be read on their way:"
              + " kringle.http-gateway.tls sets a certificate",
          settings.host());
    }
    return new Security(browsers, tokens, new AccessCheck(authenticator), tls);
  }

  private static Optional<Authenticator> authenticator(
      FrontendContext context, HttpSettings settings, InetSocketAddress at) {
    Optional<String> access = settings.gateway().access();
    if (access.map("open"::equals).orElseGet(() -> isLocal(at))) {
      return Optional.empty();
    }
    if (access.isEmpty() && context.data().isEmpty()) {
      throw new IllegalArgumentException(
          "calls from other machines need tokens, and the first one is made with that of a data"
              + " directory: set kringle.data (--data DIR); or set kringle.http-gateway.access to"
              + " tokens, to take those that the ring has, or to open, to let every caller in");
    }
    return Optional.of(Authenticator.of(context));
  }

  /** Whether only this machine can call. A host that is unknown ends the start in its own way. */
  private static boolean isLocal(InetSocketAddress at) {
    InetAddress address = at.getAddress();
    return address == null || address.isLoopbackAddress();
  }
}
