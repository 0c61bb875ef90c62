package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class TextInputTest {
  private static String read(String hex) throws IOException {
    HexFormat format = HexFormat.of();
    return format.formatHex(
        TextInput.of(new ByteArrayInputStream(format.parseHex(hex))).readAllBytes());
  }

  @Test
  void skipsOnlyACompleteByteOrderMarkAtTheStart() throws IOException {
    assertThat(read("efbbbf61")).isEqualTo("61");
    assertThat(read("efbbbf")).isEmpty();
    for (String unchanged : new String[] {"", "ef", "efbb", "efbb61", "ff", "61efbbbf"}) {
      assertThat(read(unchanged)).isEqualTo(unchanged);
    }
  }

  @Test
  void rejectsUtf16AndNamesTheConversion() {
    assertThatThrownBy(() -> read("fffe6100")).hasMessageContaining("iconv -f UTF-16");
    assertThatThrownBy(() -> read("feff0061")).hasMessageContaining("iconv -f UTF-16");
  }
}
