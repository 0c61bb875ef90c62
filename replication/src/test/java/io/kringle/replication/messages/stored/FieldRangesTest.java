package io.kringle.replication.messages.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** What a message may hold is counted right. */
final class FieldRangesTest {
  @Property
  void byteCountEqualsUtf8Length(@ForAll String any) {
    String text =
        any.codePoints()
            .filter(each -> !isSurrogate(each))
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
    assertThat(FieldRanges.bytes(text)).isEqualTo(text.getBytes(StandardCharsets.UTF_8).length);
    String beyondTheBasicPlane = text + "\ud83d\ude00";
    assertThat(FieldRanges.bytes(beyondTheBasicPlane)).isEqualTo(FieldRanges.bytes(text) + 4);
  }

  private static boolean isSurrogate(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }
}
