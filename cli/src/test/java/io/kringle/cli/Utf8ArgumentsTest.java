package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Utf8ArgumentsTest {

  private static Optional<byte[]> commandLine(String words, Charset charset) {
    return Optional.of(words.getBytes(charset));
  }

  @ParameterizedTest
  @CsvSource({"ANSI_X3.4-1968, ??", "ANSI_X3.4-1968, \uFFFD\uFFFD", "ISO-8859-1, Ã¼"})
  void decodesRawArgumentBytesAsUtf8RegardlessOfLocale(String encoding, String decoded) {
    String[] typed =
        Utf8Arguments.utf8(
            commandLine("java\0-cp\0x\0Main\0put\0\0ü\0", StandardCharsets.UTF_8),
            encoding,
            "put",
            "",
            decoded);

    assertThat(typed).containsExactly("put", "", "ü");
  }

  @Test
  void theReplacementCharacterItselfMayBeTyped() {
    assertThat(
            Utf8Arguments.utf8(
                commandLine("java\0Main\0\uFFFD\0", StandardCharsets.UTF_8), "UTF-8", "\uFFFD"))
        .containsExactly("\uFFFD");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ANSI_X3.4-1968"})
  void rejectsInvalidUtf8AndNamesArgument(String encoding) {
    Optional<byte[]> latin1 = commandLine("java\0put\0k\0caf\u00e9\0", StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> Utf8Arguments.utf8(latin1, encoding, "put", "k", "caf\uFFFD"))
        .isInstanceOf(CommandFailure.class)
        .hasMessage("argument 3 is not UTF-8: 'caf\\xe9'")
        .satisfies(thrown -> assertThat(((CommandFailure) thrown).exit()).isEqualTo(Exit.USAGE));
  }

  @Test
  void rejectsAmbiguousArgumentsWhenRawBytesAreUnavailable() {
    assertThat(Utf8Arguments.utf8(Optional.empty(), "UTF-8", "get", "ü"))
        .containsExactly("get", "ü");
    assertThat(Utf8Arguments.utf8(Optional.empty(), "ISO-8859-1", "get", "k"))
        .containsExactly("get", "k");
    assertThatThrownBy(() -> Utf8Arguments.utf8(Optional.empty(), "ISO-8859-1", "get", "Ã¼"))
        .hasMessageContaining("argument 2");
    assertThatThrownBy(() -> Utf8Arguments.utf8(Optional.empty(), "UTF-8", "get", "\uFFFD"))
        .hasMessageContaining("argument 2");
  }
}
