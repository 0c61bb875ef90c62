package io.kringle.node.process;

import io.kringle.Kringle;
import io.kringle.common.access.GatewayCallers;
import io.kringle.node.LiveNode;
import io.kringle.node.config.Artifacts;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Endpoint;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.HttpSettings;
import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Starts the gateways, such as the HTTP server, that are on the class path. */
final class Frontends {
  private Frontends() {}

  /**
   * Starts every configured front end, and blocks until all listen.
   *
   * @return the servers, by the names of their front ends
   * @throws io.kringle.KringleException if a front end cannot start; the others are stopped
   */
  static Map<String, Frontend.Server> start(Kringle node, NodeConfig config) {
    List<Record> settings = new ArrayList<>(config.frontends());
    settings.add(config.gateway());
    FrontendContext context =
        new FrontendContext(
            node, config.data(), config.http().map(at -> httpSettings(config, at)), settings);
    context.shared(GatewayCallers.class, () -> node.feature(GatewayCallers.class));

    context.shared(ObservationRegistry.class, ((LiveNode) node).calls().tracing()::registry);
    Map<String, Frontend.Server> servers = new HashMap<>();
    try {
      for (Frontend frontend : ServiceLoader.load(Frontend.class, Kringle.class.getClassLoader())) {
        CompletableFuture.completedFuture(context)
            .thenCompose(frontend::start)
            .join()
            .ifPresent(server -> servers.put(frontend.name(), server));
      }
      if (context.http().isPresent() && !servers.containsKey(Frontend.HTTP)) {
        throw new CompletionException("no HTTP gateway", Artifacts.missingHttp());
      }
      return Map.copyOf(servers);
    } catch (CompletionException failed) {
      servers.values().forEach(Frontend.Server::stop);
      Throwable cause = failed.getCause() == null ? failed : failed.getCause();
      throw ApiFailures.cannotStart(cause);
    }
  }

  private static HttpSettings httpSettings(NodeConfig config, Endpoint at) {
    List<String> names = new ArrayList<>();
    names.add(at.host());
    config.advertise().map(Endpoint::host).ifPresent(names::add);
    return new HttpSettings(
        at.host(),
        at.port(),
        names,
        config.requestLimits().maxValueBytes(),
        config.requestLimits().timeout(),
        config.gateway());
  }
}
