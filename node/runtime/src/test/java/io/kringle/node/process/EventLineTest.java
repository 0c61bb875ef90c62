package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.kringle.ring.Event;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The values that peers control cannot forge fields or lines. */
final class EventLineTest {
  @ParameterizedTest
  @ValueSource(strings = {"bare", "", "a b=c", "\"quoted\" \\ $1", "two\nlines", "a\u2028b\u2029c"})
  void aValueStaysOnOneLineAndIsParsedBack(String value) {
    String line = EventLine.of(Event.of("event").with("first", value).with("second", "x"));

    assertThat(line).doesNotContain("\n", "\u2028", "\u2029");
    assertThat(EventLine.parseFields(line))
        .containsExactly(entry("first", value), entry("second", "x"));
  }
}
