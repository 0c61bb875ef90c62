package io.kringle.http.route;

import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewayLinks;
import io.kringle.spi.HttpSettings;
import java.time.Duration;

/**
 * The node and the limits that all request handlers of an HTTP gateway share.
 *
 * @param frontend holds the state of handlers, by {@link FrontendContext#shared}
 * @param maxTimeout the longest timeout that a client may request
 */
public record RouteContext(
    FrontendContext frontend,
    HttpSettings settings,
    Duration maxTimeout,
    BodyReader bodies,
    StreamSlots slots) {

  /** Returns the links to the gateways of the other members. */
  public GatewayLinks links() {
    return frontend.shared(GatewayLinks.class, () -> frontend.node().feature(GatewayLinks.class));
  }
}
