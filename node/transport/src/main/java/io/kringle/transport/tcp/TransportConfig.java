package io.kringle.transport.tcp;

import io.kringle.common.DescriptorShares;
import io.kringle.common.HeapShares;
import io.kringle.common.Ranges;
import io.kringle.common.SettingRules;

/** The settings below {@code kringle.transport}, as {@code reference.conf} describes them. */
public record TransportConfig(int maxConnections, int maxConnectionsPerAddress, int maxClients) {
  private static final int MAX_FRAME_BYTES = 1 << 20;
  private static final int MAX_QUEUED_BYTES = 8 << 20;
  private static final int MAX_HANDSHAKES = 64;
  private static final int MIN_CONNECTIONS = 16;

  public TransportConfig {
    Ranges.atLeast("max-connections", MIN_CONNECTIONS, maxConnections);
    SettingRules.requirePositive("max-connections-per-address", maxConnectionsPerAddress);
    SettingRules.requirePositive("max-clients", maxClients);
  }

  /** Returns the limits in this JVM. The total of members always allows two full queues. */
  public TcpConfig.Limits limits() {
    return new TcpConfig.Limits(
        MAX_FRAME_BYTES,
        MAX_QUEUED_BYTES,
        HeapShares.SEND_QUEUES.bytes() / 3 * 2,
        DescriptorShares.HANDSHAKES.fit(MAX_HANDSHAKES),
        DescriptorShares.MEMBERS.fit(maxConnections),
        maxConnectionsPerAddress,
        DescriptorShares.CLIENTS.fit(maxClients),
        true);
  }
}
