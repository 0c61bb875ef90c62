package io.kringle.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MediaTypeTest {
  @Test
  void aContentTypeMayBeAbsentOrHaveUpTo255Characters() {
    assertThat(MediaType.check(Optional.empty())).isEmpty();
    assertThat(MediaType.check(Optional.of("x".repeat(255)))).isPresent();
    assertThat(MediaType.isValid("x".repeat(256))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "text/plain\r\nSet-Cookie: a"})
  void aContentTypeThatCannotBeAHeaderIsRefused(String type) {
    assertThatIllegalArgumentException().isThrownBy(() -> MediaType.check(Optional.of(type)));
  }
}
