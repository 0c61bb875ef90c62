package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdRangeTest {

  /** Returns the digits whose forty-fold repetition is in the range between two such ids. */
  private static String covered(String from, String to) {
    IdRange range = new IdRange(from.repeat(40), to.repeat(40));
    return Stream.of("0123456789abcDEF".split(""))
        .filter(digit -> range.contains(digit.repeat(40)))
        .collect(Collectors.joining());
  }

  @Test
  void aRangeIncludesItsStartAndExcludesItsEnd() {
    assertThat(covered("8", "E")).isEqualTo("89abcD");
  }

  @Test
  void aRangeWrapsPastTheHighestId() {
    assertThat(covered("e", "2")).isEqualTo("01EF");
    assertThat(covered("e", "0")).isEqualTo("EF");
  }

  @Test
  void equalEndsMeanTheWholeRing() {
    assertThat(covered("a", "A")).hasSize(16);
    assertThat(new IdRange("a".repeat(40), "A".repeat(40)).isWholeRing()).isTrue();
  }

  @Test
  void aKeyIsNotMistakenForAnId() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new IdRange("0".repeat(40), "1".repeat(40)).contains("order/17"))
        .withMessageContaining("idOf(key)");
  }
}
