package io.kringle.transport.tcp;

import io.kringle.common.settings.SettingsReader;
import io.kringle.ring.ConnectionPolicy;
import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Settings of a node's TCP transport.
 *
 * @param listen the address to bind; port 0 lets the system choose
 */
public record TcpConfig(Endpoint listen, Limits limits, Timeouts timeouts) {

  /**
   * Resource limits of a transport.
   *
   * @param maxFrameBytes the maximum encoded message size, in either direction
   * @param maxQueuedBytes the maximum send queue per peer; further messages are dropped
   * @param maxQueuedInAll the maximum for all send queues together; unpinned peers get half
   * @param maxHandshakes the maximum of accepted connections in their handshake; beyond it the
   *     oldest is closed
   * @param maxConnections the maximum of open connections with members; see {@link
   *     ConnectionPolicy}. Another {@code maxHandshakes} may be dialling or closing
   * @param maxPerAddress the maximum of unpinned connections per address. The longest idle one is
   *     evicted; if none has been idle for a ping interval, the new one is rejected
   * @param maxClients the maximum of connections with clients, which count towards neither of these
   * @param exemptsLoopback whether loopback addresses, which many nodes may share, are exempt from
   *     {@code maxPerAddress}
   */
  public record Limits(
      int maxFrameBytes,
      int maxQueuedBytes,
      long maxQueuedInAll,
      int maxHandshakes,
      int maxConnections,
      int maxPerAddress,
      int maxClients,
      boolean exemptsLoopback) {

    /** The defaults of {@code reference.conf}. */
    public static final Limits DEFAULT =
        SettingsReader.defaults("transport.", TransportConfig.class).limits();

    public Limits {
      if (maxFrameBytes < 1 || maxHandshakes < 1 || maxConnections < 1 || maxPerAddress < 1) {
        throw new IllegalArgumentException(
            "the maximum frame size and the connection limits must each be at least 1");
      }
      if ((long) maxFrameBytes + FrameQueue.HEADER > maxQueuedBytes) {
        throw new IllegalArgumentException(
            "the maximum frame size of "
                + maxFrameBytes
                + " bytes does not fit into a connection's send queue, whose size in bytes is "
                + maxQueuedBytes);
      }
      if (maxQueuedInAll < 2L * maxQueuedBytes) {
        throw new IllegalArgumentException(
            "one connection's send queue of "
                + maxQueuedBytes
                + " bytes may be at most half of the limit for all send queues, which is "
                + maxQueuedInAll);
      }
    }
  }

  /**
   * Timeouts of a transport. They are polled, so each may fire late by a quarter of the shortest.
   *
   * @param connect for establishing a TCP connection
   * @param handshake for the handshake, and for a graceful close unless a slow link may still carry
   *     messages
   * @param duplicateCheck for a node to respond when another claims its identity; shorter than
   *     {@code handshake}
   * @param frame for each further 8 KiB of a frame that has begun to arrive
   * @param ping the idle time before an empty frame is sent
   * @param stalled how long a peer may read nothing before it counts as unreachable
   * @param silence how long a peer may send nothing before it counts as unreachable; longer than
   *     {@code ping}
   * @param idle how long a connection may carry no message before it is closed gracefully, which
   *     saves pings; the next message dials again
   * @param close how long {@link TcpTransport#close} waits for queued messages
   */
  public record Timeouts(
      Duration connect,
      Duration handshake,
      Duration duplicateCheck,
      Duration frame,
      Duration ping,
      Duration stalled,
      Duration silence,
      Duration idle,
      Duration close) {
    /** The timeouts of a node. Only tests use others. */
    public static final Timeouts DEFAULT =
        new Timeouts(
            /* connect= */ Duration.ofSeconds(3),
            /* handshake= */ Duration.ofSeconds(5),
            /* duplicateCheck= */ Duration.ofMillis(2_500),
            /* frame= */ Duration.ofSeconds(10),
            /* ping= */ Duration.ofSeconds(5),
            /* stalled= */ Duration.ofSeconds(15),
            /* silence= */ Duration.ofSeconds(15),
            /* idle= */ ConnectionPolicy.IDLE_TIMEOUT,
            /* close= */ Duration.ofSeconds(3));

    Duration shortest() {
      return Collections.min(List.of(handshake, frame, ping, stalled, silence, idle));
    }
  }
}
