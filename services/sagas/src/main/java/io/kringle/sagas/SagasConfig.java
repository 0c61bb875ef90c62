package io.kringle.sagas;

import io.kringle.common.SettingRules;
import java.time.Duration;

/**
 * The settings of sagas, below {@code kringle.sagas}. The maximums apply to each name.
 *
 * @param retention how long a finished saga is retained
 */
public record SagasConfig(int maxUnfinished, Duration retention, int maxRetained) {
  private static final int MAX_SAGAS = 100_000;

  public SagasConfig {
    requireCount("max-unfinished", maxUnfinished);
    SettingRules.requireTime("retention", retention);
    requireCount("max-retained", maxRetained);
  }

  private static void requireCount(String setting, int count) {
    SettingRules.require(
        count >= 1 && count <= MAX_SAGAS, setting, "must be between 1 and " + MAX_SAGAS, count);
  }
}
