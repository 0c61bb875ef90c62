package io.kringle.blobs.protocol.swarm;

import io.kringle.common.Ranges;
import java.time.Duration;

/**
 * The limits of one node's peer-to-peer transfer of blobs.
 *
 * @param maxPeers the maximum number of connections for one blob, at least 2. A node dials until it
 *     has two thirds of them, and leaves the rest to nodes that dial it
 * @param maxConnections the maximum number of connections for all blobs, at least 2
 * @param stallTimeout how long a download may receive nothing before the host is told. A ban lasts
 *     half as long
 */
public record SwarmConfig(int maxPeers, int maxConnections, Duration stallTimeout) {
  /** The limits with which the published figures were measured. */
  public static final SwarmConfig DEFAULT = new SwarmConfig(36, 512, Duration.ofSeconds(60));

  public SwarmConfig {
    Ranges.atLeast("maxPeers", 2, maxPeers);
    Ranges.atLeast("maxConnections", 2, maxConnections);
    Ranges.atLeast("stallTimeout in milliseconds", 1, stallTimeout.toMillis());
  }
}
