package io.kringle.transport.nat;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireNotNegative;
import static io.kringle.common.SettingRules.requirePositive;

import io.kringle.common.settings.SettingsReader;

/**
 * Limits the traffic that a node relays for nodes behind a NAT.
 *
 * @param maxReservations the nodes that can be found and called through this member
 * @param maxCircuits the connections that it relays; 0 turns relaying off
 * @param maxCircuitsPerPeer the circuits that one node may open
 * @param rateBytes the bytes per second of one circuit, in both directions together
 */
public record RelayConfig(
    int maxReservations, int maxCircuits, int maxCircuitsPerPeer, int rateBytes) {
  /** The bytes that may wait in one direction of a circuit. */
  public static final int BUFFER_BYTES = 64 << 10;

  private static final int MIN_BYTES = 16 << 10;

  /** The defaults of {@code reference.conf}. */
  public static final RelayConfig DEFAULT = SettingsReader.defaults("relay.", RelayConfig.class);

  public RelayConfig {
    requireNotNegative("max-reservations", maxReservations);
    requireNotNegative("max-circuits", maxCircuits);
    requirePositive("max-circuits-per-peer", maxCircuitsPerPeer);
    require(rateBytes >= MIN_BYTES, "rate", "must be at least 16 KiB", rateBytes);
  }

  /** Returns a copy with another {@code max-circuits}. */
  public RelayConfig withMaxCircuits(int max) {
    return new RelayConfig(maxReservations, max, maxCircuitsPerPeer, rateBytes);
  }
}
