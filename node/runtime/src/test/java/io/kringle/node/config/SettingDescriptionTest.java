package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Describes the settings of {@code reference.conf} to frameworks. */
final class SettingDescriptionTest {
  @ParameterizedTest
  @CsvSource({
    "listen, TEXT",
    "client, BOOLEAN",
    "restarts, INTEGER",
    "store.memory-share, DECIMAL",
    "restart-window, DURATION",
    "store.reserve, SIZE",
    "seeds, LIST"
  })
  void derivesTheTypeFromTheDefault(String name, SettingDescription.Type type) {
    assertThat(SettingDescription.all())
        .filteredOn(setting -> setting.name().equals(name))
        .singleElement()
        .matches(setting -> setting.type() == type && !setting.description().isBlank());
  }
}
