package io.kringle.http;

import io.kringle.auth.Authenticator;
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
 * The access control of a gateway, built from its settings.
 *
 * @param tls empty for plain HTTP
 */
record Security(BrowserRules browsers, AccessCheck access, Optional<Tls> tls) {
  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  /** Throws {@link IllegalArgumentException} if the settings do not allow HTTP on the address. */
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

    Optional<Authenticator> authenticator = authenticator(context, settings, at);
    if (authenticator.isPresent() && tls.isEmpty() && !isLocal(at)) {
      LOG.warn(
          "HTTP on {} accepts tokens without TLS, so they can be intercepted. Set a certificate in"
              + " kringle.http-gateway.tls.",
          settings.host());
    }
    return new Security(browsers, new AccessCheck(authenticator), tls);
  }

  private static Optional<Authenticator> authenticator(
      FrontendContext context, HttpSettings settings, InetSocketAddress at) {
    Optional<String> access = settings.gateway().access();
    if (access.map("open"::equals).orElseGet(() -> isLocal(at))) {
      return Optional.empty();
    }
    if (access.isEmpty() && context.data().isEmpty()) {
      throw new IllegalArgumentException(
          "remote clients need tokens, and creating the first token needs a data directory: set"
              + " kringle.data (--data DIR); or set kringle.http-gateway.access to tokens, to"
              + " accept the ring's existing tokens, or to open, to disable authentication");
    }
    return Optional.of(Authenticator.of(context));
  }

  /** An unresolved host counts as local: binding to it fails the start anyway. */
  private static boolean isLocal(InetSocketAddress at) {
    InetAddress address = at.getAddress();
    return address == null || address.isLoopbackAddress();
  }
}
