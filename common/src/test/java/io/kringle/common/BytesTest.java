package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BytesTest {
  @Test
  void bytesAreComparedByContent() {
    Bytes text = Bytes.utf8("ü");
    Bytes raw = Bytes.of(new byte[] {(byte) 0xc3, (byte) 0xbc});

    assertThat(text).isEqualTo(raw).hasSameHashCodeAs(raw).isNotEqualTo(Bytes.utf8("ö"));
    assertThat(raw.toUtf8()).isEqualTo("ü");
  }

  @Test
  void theTextFormHidesTheContent() {
    assertThat(Bytes.utf8("secret")).hasToString("6 bytes");
  }
}
