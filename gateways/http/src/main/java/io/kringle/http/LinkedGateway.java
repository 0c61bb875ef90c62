package io.kringle.http;

import io.kringle.http.work.StreamRegistry;
import io.kringle.spi.GatewayLinks;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * This node's gateway, as the ring sees it.
 *
 * @param host as configured
 * @param bound the address on which the gateway listens
 */
record LinkedGateway(StreamRegistry streams, boolean hasTls, String host, InetSocketAddress bound)
    implements GatewayLinks.Gateway {
  @Override
  public CompletionStage<byte[]> handle(byte[] request) {
    return streams.receive(request);
  }

  @Override
  public String url(String advertised) {
    String name = bound.getAddress().isAnyLocalAddress() ? advertised : host;
    return "%s://%s:%s"
        .formatted(
            hasTls ? "https" : "http",
            name.contains(":") ? "[" + name + "]" : name,
            bound.getPort());
  }

  @Override
  public List<String> stalledPrograms() {
    return streams.stalledPrograms();
  }
}
