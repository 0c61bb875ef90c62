package io.kringle.transport.tcp;

import io.kringle.common.SettingRules;

/** The settings below {@code kringle.transport}, as {@code reference.conf} describes them. */
public record TransportConfig(int maxConnections, int maxConnectionsPerAddress, int maxClients) {
  private static final int MAX_FRAME_BYTES = 1 << 20;
  private static final int MAX_QUEUED_BYTES = 8 << 20;
  private static final int MAX_HANDSHAKES = 64;
  private static final int MIN_CONNECTIONS = 16;

  /** The share of the heap for the send queues of all members. Clients have half as much again. */
  private static final double QUEUE_SHARE = 0.125;

  public TransportConfig {
    SettingRules.require(
        maxConnections >= MIN_CONNECTIONS,
        "max-connections",
        "must be at least " + MIN_CONNECTIONS,
        maxConnections);
    SettingRules.requirePositive("max-connections-per-address", maxConnectionsPerAddress);
    SettingRules.requirePositive("max-clients", maxClients);
  }

  /** Returns the limits for a JVM with this heap. The total always allows two full queues. */
  public TcpConfig.Limits limits(long heapBytes) {
    return new TcpConfig.Limits(
        MAX_FRAME_BYTES,
        MAX_QUEUED_BYTES,
        Math.max(2L * MAX_QUEUED_BYTES, (long) (heapBytes * QUEUE_SHARE)),
        MAX_HANDSHAKES,
        maxConnections,
        maxConnectionsPerAddress,
        maxClients,
        true);
  }
}
