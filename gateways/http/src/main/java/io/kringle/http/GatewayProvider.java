package io.kringle.http;

import io.kringle.Kringle;
import io.kringle.spi.HttpServerProvider;
import io.kringle.spi.HttpSettings;
import java.util.concurrent.CompletionStage;

/** Lets a node find its HTTP server. */
public final class GatewayProvider implements HttpServerProvider {
  @Override
  public CompletionStage<Server> start(Kringle node, HttpSettings settings) {
    return HttpGateway.start(node, settings);
  }
}
