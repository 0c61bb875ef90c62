package io.kringle.http;

import io.kringle.http.server.ConnectionLimits;
import io.kringle.spi.GatewaySettings;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * The limits of the HTTP server. They follow from the settings of the gateway, so that the server
 * never interrupts what the gateway allows.
 *
 * @param connections one for each event stream, and the reserved ones for all other requests
 * @param idle a connection without traffic for this time is closed; longer than the pauses of an
 *     event stream, and than any answer takes
 * @param responseTimeout a request without an answer after this time gets 504
 * @param waitingBytes the memory for the bodies of requests; queued events may take as much again
 */
record ServerLimits(int connections, Duration idle, Duration responseTimeout, long waitingBytes) {
  private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MIN_IDLE = Duration.ofSeconds(60);

  /** Between the limits of two layers, so that the inner one takes effect first. */
  private static final Duration MARGIN = Duration.ofSeconds(5);

  private static final int HEARTBEATS = 3;

  static ServerLimits of(GatewaySettings gateway, Duration storeTimeout) {
    Duration work =
        Stream.of(storeTimeout, gateway.anycastTimeout(), gateway.walkTimeout())
            .max(Duration::compareTo)
            .orElseThrow();
    Duration idle =
        Stream.of(
                MIN_IDLE,
                gateway.heartbeat().multipliedBy(HEARTBEATS),
                work.plus(BodyReader.TIMEOUT).plus(MARGIN.multipliedBy(2)))
            .max(Duration::compareTo)
            .orElseThrow();
    return new ServerLimits(
        gateway.maxEventStreams() + gateway.reservedConnections(),
        idle,
        idle.minus(MARGIN),
        (long) (gateway.queueShare() * Runtime.getRuntime().maxMemory()));
  }

  /** The longest timeout that a client may ask for. */
  Duration maxTimeout() {
    return responseTimeout.minus(MARGIN);
  }

  ConnectionLimits ofConnections() {
    return new ConnectionLimits(
        connections, HEAD_TIMEOUT, idle, BodyReader.TIMEOUT, responseTimeout);
  }
}
