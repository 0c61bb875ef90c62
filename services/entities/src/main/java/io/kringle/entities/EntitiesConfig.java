package io.kringle.entities;

import io.kringle.common.SettingRules;
import java.time.Duration;

/**
 * The settings of entities, below {@code kringle.entities}.
 *
 * @param maxActive the number of entities that may be active on a member
 * @param idleTimeout the time without a message after which an entity is passivated
 */
public record EntitiesConfig(int maxActive, Duration idleTimeout) {
  public EntitiesConfig {
    SettingRules.requirePositive("max-active", maxActive);
    SettingRules.requireTime("idle-timeout", idleTimeout);
  }
}
