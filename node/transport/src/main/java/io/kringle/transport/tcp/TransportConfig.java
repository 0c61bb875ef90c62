package io.kringle.transport.tcp;

import io.kringle.common.SettingRules;

/** The settings below {@code kringle.transport}, as {@code reference.conf} describes them. */
public record TransportConfig(
    double queueShare,
    int maxQueuedBytes,
    int maxHandshakes,
    int maxConnections,
    int maxConnectionsPerAddress,
    int maxClients,
    TcpConfig.Timeouts timeouts) {
  private static final int MAX_FRAME_BYTES = 1 << 20;
  private static final double MAX_SHARE = 0.5;
  private static final int MIN_QUEUED = 2 << 20;
  private static final int MIN_CONNECTIONS = 16;

  public TransportConfig {
    boolean inRange = queueShare > 0 && queueShare <= MAX_SHARE;
    SettingRules.require(
        inRange, "queue-share", "must be more than 0 and at most " + MAX_SHARE, queueShare);
    SettingRules.require(
        maxQueuedBytes >= MIN_QUEUED,
        "max-queued",
        "must be at least 2 MiB",
        maxQueuedBytes + " bytes");
    SettingRules.requirePositive("max-handshakes", maxHandshakes);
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
        maxQueuedBytes,
        Math.max(2L * maxQueuedBytes, (long) (heapBytes * queueShare)),
        maxHandshakes,
        maxConnections,
        maxConnectionsPerAddress,
        maxClients,
        true);
  }
}
