package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions about the values that an option accepts. */
final class Bounds {
  private Bounds() {}

  static void assertRefused(String reason, ThrowingCallable creation) {
    assertThatIllegalArgumentException().isThrownBy(creation).withMessageContaining(reason);
  }

  /** Asserts that both bounds are accepted, and that their outer neighbours are refused. */
  static void assertRange(String name, int min, int max, Function<Integer, ?> create) {
    assertThat(create.apply(min)).isNotEqualTo(create.apply(max));
    assertRefused(name, () -> create.apply(min - 1));
    assertRefused(name, () -> create.apply(max + 1));
  }

  static void assertRange(String name, Duration min, Duration max, Function<Duration, ?> create) {
    assertThat(create.apply(min)).isNotEqualTo(create.apply(max));
    assertRefused(name, () -> create.apply(min.minusNanos(1)));
    assertRefused(name, () -> create.apply(max.plusNanos(1)));
  }
}
