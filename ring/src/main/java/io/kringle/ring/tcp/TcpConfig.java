package io.kringle.ring.tcp;

import static io.kringle.ring.SettingRules.require;
import static io.kringle.ring.SettingRules.requireTime;

import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Settings of a node's TCP transport.
 *
 * @param listen where it accepts connections; port 0 for one that the system chooses
 * @param limits bounds of its resources
 * @param timeouts how long it waits for other nodes
 */
public record TcpConfig(Endpoint listen, Limits limits, Timeouts timeouts) {

  /**
   * Bounds.
   *
   * @param maxFrameBytes largest message, encoded, in either direction
   * @param maxQueuedBytes how much may wait for one peer; beyond it messages are dropped
   * @param maxQueuedInAll how much may wait for all peers together; half of it for strangers
   * @param maxHandshakes accepted connections that have not shaken hands yet; beyond it the oldest
   *     of them is closed
   * @param maxConnections all others; three quarters of them for strangers. Beyond it the stranger
   *     unused for longest goes; while none is unused for the time of a ping, the new one is turned
   *     away
   * @param maxPerAddress connections of strangers from one address; beyond it as beyond {@code
   *     maxConnections}
   * @param sparesLoopback whether it does not hold for this machine's loopback addresses, which
   *     many nodes may share
   */
  public record Limits(
      int maxFrameBytes,
      int maxQueuedBytes,
      long maxQueuedInAll,
      int maxHandshakes,
      int maxConnections,
      int maxPerAddress,
      boolean sparesLoopback) {
    private static final int QUEUES_IN_HEAP = 8;

    /** As in {@code reference.conf}; frames of 1 MiB. */
    public static final Limits DEFAULT =
        new Limits(
            1024 * 1024,
            8 * 1024 * 1024,
            Math.max(16L << 20, Runtime.getRuntime().maxMemory() / QUEUES_IN_HEAP),
            64,
            1024,
            128,
            true);

    /** Checks the ranges. */
    public Limits {
      if (maxFrameBytes < 1 || maxHandshakes < 1 || maxConnections < 1 || maxPerAddress < 1) {
        throw new IllegalArgumentException("limits must be at least 1");
      }
      if ((long) maxFrameBytes + FrameQueue.HEADER > maxQueuedBytes) {
        throw new IllegalArgumentException(
            "a frame of " + maxFrameBytes + " bytes does not fit a queue of " + maxQueuedBytes);
      }
      if (maxQueuedInAll < 2L * maxQueuedBytes) {
        throw new IllegalArgumentException(
            "a queue of "
                + maxQueuedBytes
                + " bytes does not fit a half of what may wait in all, "
                + maxQueuedInAll);
      }
    }
  }

  /**
   * Patience. All are checked a few times within the shortest of them, so they may be over by a
   * quarter of that.
   *
   * @param connect until a TCP connection stands
   * @param handshake until both sides have shaken hands; also, until a connection that is being
   *     closed in order is closed
   * @param duplicateCheck how long a node may take to show that it lives, when another one claims
   *     to be it; shorter than {@code handshake}
   * @param frame from the first byte of a frame to its last
   * @param ping how long a connection may be without traffic before an empty frame is sent
   * @param stalled how long a peer may take nothing of what waits for it before it counts as
   *     unreachable
   * @param silence how long a peer may send nothing before it counts as unreachable; longer than
   *     {@code ping}
   * @param idle how long a connection may carry no message before it is closed in order, so that
   *     only nodes that exchange messages pay for pings; the next message dials again
   * @param close how long {@link TcpTransport#close} waits for what is queued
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
    /** As in {@code reference.conf}. */
    public static final Timeouts DEFAULT =
        new Timeouts(
            Duration.ofSeconds(3),
            Duration.ofSeconds(5),
            Duration.ofMillis(2_500),
            Duration.ofSeconds(10),
            Duration.ofSeconds(5),
            Duration.ofSeconds(15),
            Duration.ofSeconds(15),
            Duration.ofMinutes(1),
            Duration.ofSeconds(3));

    /** Checks the ranges. */
    public Timeouts {
      requireTime("connect", connect);
      requireTime("duplicate-check", duplicateCheck);
      requireTime("handshake", handshake);
      requireTime("frame", frame);
      requireTime("ping", ping);
      requireTime("stalled", stalled);
      requireTime("silence", silence);
      requireTime("idle", idle);
      requireTime("close", close);
      require(
          duplicateCheck.compareTo(handshake) < 0,
          "duplicate-check",
          "must be shorter than handshake",
          duplicateCheck);
      require(silence.compareTo(ping) > 0, "silence", "must be longer than ping", silence);
    }

    Duration shortest() {
      return Collections.min(List.of(handshake, frame, ping, stalled, silence, idle));
    }
  }
}
