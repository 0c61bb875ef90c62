package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limits on fields that only a newer release knows. */
final class UnknownFieldsTest {
  @Test
  void aClientMaySupplyAtMost256BytesIncludingOneForEachField() {
    assertThatCode(new UnknownFields(List.of(Bytes.of(new byte[255])))::checkSize)
        .doesNotThrowAnyException();

    assertThatThrownBy(new UnknownFields(List.of(Bytes.of(new byte[255]), Bytes.EMPTY))::checkSize)
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void onlyPresentFieldsTakeHeap() {
    assertThat(UnknownFields.NONE.bytes()).isZero();
    assertThat(new UnknownFields(List.of(Bytes.of(new byte[100]))).bytes()).isGreaterThan(100);
  }
}
