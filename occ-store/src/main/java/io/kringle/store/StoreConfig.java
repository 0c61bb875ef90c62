package io.kringle.store;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireTime;

import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.RequestLimits;
import java.time.Duration;

/**
 * The value size limit and the timeout of the key-value store.
 *
 * @param maxValueBytes the maximum size of a value; 1 to {@link #MAX_VALUE_BYTES}
 * @param timeout the timeout of an operation; 1 ms to 365 d
 */
public record StoreConfig(int maxValueBytes, Duration timeout) implements RequestLimits {

  /** The defaults of {@code reference.conf}. */
  public static final StoreConfig DEFAULT = SettingsReader.defaults("store.", StoreConfig.class);

  public StoreConfig {
    require(
        maxValueBytes >= 1 && maxValueBytes <= MAX_VALUE_BYTES,
        "max-value",
        "must be between 1 byte and " + MAX_VALUE_BYTES / 1024 + " KiB",
        maxValueBytes);
    requireTime("timeout", timeout);
  }
}
