package io.kringle.leases;

import io.kringle.common.SettingRules;
import java.time.Duration;

/**
 * The settings of leases, below {@code kringle.leases}.
 *
 * @param maxPerNode the maximum number of leases that a node holds or waits for
 * @param recoveryDelay how long a recovered arc grants nothing
 */
public record LeasesConfig(int maxPerNode, Duration recoveryDelay) {

  /** The tokens of this many leases fit into one renewal. */
  private static final int MAX_PER_NODE = 100_000;

  public LeasesConfig {
    SettingRules.requireBetween("max-per-node", maxPerNode, 1, MAX_PER_NODE);
    SettingRules.requireTime("recovery-delay", recoveryDelay);
  }
}
