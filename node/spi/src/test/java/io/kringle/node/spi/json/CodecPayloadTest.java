package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleCodec;
import java.lang.reflect.Type;
import org.junit.jupiter.api.Test;

final class CodecPayloadTest {
  /** Encodes the length of a text, and decodes a length; has no result for an empty input. */
  private static final KringleCodec LENGTHS =
      new KringleCodec() {
        @Override
        public byte[] encode(Object value, Type type) {
          return value.equals("") ? null : new byte[((String) value).length()];
        }

        @Override
        public Object decode(byte[] bytes, Type type) {
          return bytes.length == 0 ? null : bytes.length;
        }
      };

  @Test
  void aCodecThatThrowsOrReturnsNullRefusesTheValue() {
    CodecPayload<Object> payload = new CodecPayload<>(LENGTHS, Object.class);

    assertThat(payload.write("abc")).hasSize(3);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> payload.write(1))
        .withCauseInstanceOf(ClassCastException.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> payload.write(""))
        .withMessageContaining("the codec returned null");
  }

  @Test
  void aDecodedValueMustHaveTheRequestedClass() {
    CodecPayload<Integer> numbers = new CodecPayload<>(LENGTHS, int.class);

    assertThat(numbers.read(new byte[2])).isEqualTo(2);
    assertThatThrownBy(() -> numbers.read(new byte[0]))
        .isInstanceOf(MalformedEntityException.class);
    assertThatThrownBy(() -> new CodecPayload<>(LENGTHS, String.class).read(new byte[2]))
        .isInstanceOf(MalformedEntityException.class)
        .hasMessageStartingWith("cannot deserialize 2 bytes as java.lang.String");
  }
}
