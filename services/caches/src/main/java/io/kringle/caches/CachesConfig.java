package io.kringle.caches;

import io.kringle.common.SettingRules;

/**
 * The settings of caches, below {@code kringle.caches}.
 *
 * @param budgetBytes the size of all cache entries that a member may store; 0 to derive it from the
 *     kind of storage
 */
public record CachesConfig(long budgetBytes) {

  /** The maximum budget, 1 PiB, at which no sum of sizes overflows. */
  public static final long MAX_BYTES = 1L << 50;

  public CachesConfig {
    SettingRules.require(
        budgetBytes >= 0 && budgetBytes <= MAX_BYTES,
        "budget",
        "must be between 0 and 1 PiB",
        budgetBytes);
  }
}
