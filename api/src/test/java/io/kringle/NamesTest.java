package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {
  @Test
  void emptyStringIsInvalidNameButValidPrefix() {
    assertThat(Names.validate("")).contains("is empty");
    assertThat(Names.validatePrefix("")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "\u0080", "\u07ff", "\u0800", "\uffff", "\uD83D\uDE00"})
  void aNameHasAtMost1024BytesOfUtf8(String character) {
    int length = character.getBytes(StandardCharsets.UTF_8).length;
    String longest = character.repeat(1024 / length) + "a".repeat(1024 % length);

    assertThat(Names.isName(longest)).isTrue();
    assertThat(Names.validate(longest + "a")).contains("has more than 1024 bytes of UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\uD83D", "ab\uDE00", "\uDE00\uD83D", "\uD83D\uD83D\uDE00"})
  void unpairedSurrogateErrorStatesIndex(String text) {
    assertThat(Names.validate(text).orElseThrow())
        .matches("has an unpaired surrogate, U\\+D[8E]..?.?, at index \\d");
  }

  @Test
  void rejectsNameWithReservedPrefix() {
    assertThat(Names.isName(Names.RESERVED + "x")).isFalse();
    assertThat(Names.isName("x" + Names.RESERVED)).isTrue();
  }

  /** Against the encoder of the JDK, which copies each text. */
  @Property
  void validationAgreesWithJdkUtf8Encoder(
      @ForAll @StringLength(max = 1_200) @CharRange(from = 'a', to = '\uffff') String text) {
    boolean isEncodable = StandardCharsets.UTF_8.newEncoder().canEncode(text);
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;

    assertThat(Names.isName(text))
        .isEqualTo(isEncodable && bytes >= 1 && bytes <= 1_024 && !text.startsWith(Names.RESERVED));
  }

  @Test
  void errorMessageTruncatesOverlongName() {
    assertThatThrownBy(() -> Names.check("x".repeat(100_000)))
        .isInstanceOf(IllegalArgumentException.class)
        .message()
        .startsWith("the name 'xxx")
        .hasSizeLessThan(120);
  }
}
