package io.kringle.http;

import io.kringle.common.HeapShares;
import io.kringle.http.route.BodyReader;
import io.kringle.http.server.ConnectionLimits;
import io.kringle.spi.GatewaySettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The limits of the HTTP server, derived from the gateway settings. The server must never interrupt
 * a request that the gateway allows.
 *
 * @param connections one per event stream, plus those reserved for other requests
 * @param idle the idle timeout of a connection; exceeds the heartbeat interval and any response
 *     time
 * @param responseTimeout a request without a response after this time gets 504
 */
record ServerLimits(int connections, Duration idle, Duration responseTimeout) {
  private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MIN_IDLE = Duration.ofSeconds(60);

  /** Separates the timeouts of two layers, so that the inner one fires first. */
  private static final Duration MARGIN = Duration.ofSeconds(5);

  private static final int HEARTBEATS = 3;

  static ServerLimits of(GatewaySettings gateway, Duration storeTimeout) {
    Duration work = Collections.max(List.of(storeTimeout, gateway.timeout()));
    Duration idle =
        Stream.of(
                MIN_IDLE,
                gateway.heartbeat().multipliedBy(HEARTBEATS),
                work.plus(BodyReader.TIMEOUT).plus(MARGIN.multipliedBy(2)))
            .max(Duration::compareTo)
            .orElseThrow();
    return new ServerLimits(
        gateway.maxEventStreams() + gateway.reservedConnections(), idle, idle.minus(MARGIN));
  }

  Duration maxTimeout() {
    return responseTimeout.minus(MARGIN);
  }

  ConnectionLimits ofConnections() {
    return new ConnectionLimits(
        connections,
        HEAD_TIMEOUT,
        idle,
        BodyReader.TIMEOUT,
        responseTimeout,
        HeapShares.HTTP_RESPONSES.bytes());
  }
}
