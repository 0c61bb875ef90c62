package io.kringle.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class TerminalEscapesTest {

  @Test
  void escapesLineBreaksAndControlCharacters() {
    assertThat(TerminalEscapes.text("a\tb\nc\rd\\e\u001b[31m\u0085\u2028ü🥨"))
        .isEqualTo("a\\tb\\nc\\rd\\\\e\\u001b[31m\\u0085\\u2028ü🥨");
    assertThat(TerminalEscapes.bytes(new byte[] {'a', (byte) 0xFF, '\n'})).isEqualTo("a\\xff\\x0a");
  }

  @Property
  void distinctStringsHaveDistinctEscapedForms(@ForAll String a, @ForAll String b) {
    assertThat(TerminalEscapes.text(a).equals(TerminalEscapes.text(b))).isEqualTo(a.equals(b));
    assertThat(TerminalEscapes.text(a)).doesNotContain("\n", "\t", "\r");
  }
}
