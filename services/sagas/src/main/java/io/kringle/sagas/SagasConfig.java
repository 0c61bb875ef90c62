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
    SettingRules.requireBetween("max-unfinished", maxUnfinished, 1, MAX_SAGAS);
    SettingRules.requireTime("retention", retention);
    SettingRules.requireBetween("max-retained", maxRetained, 1, MAX_SAGAS);
  }
}
