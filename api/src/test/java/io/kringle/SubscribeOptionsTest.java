package io.kringle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscribeOptionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "half \uD83C", Names.RESERVED + "x"})
  void rejectsInvalidDurableNameWithReason(String name) {
    assertThatThrownBy(() -> SubscribeOptions.DEFAULT.durable(name))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("durable subscription " + Names.validate(name).orElseThrow());
  }
}
