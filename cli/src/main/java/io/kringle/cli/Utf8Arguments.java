package io.kringle.cli;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Arguments as UTF-8, whatever the locale. The JVM decodes them by the locale before {@code main}
 * runs, and replaces what does not fit; on Linux the bytes themselves can still be had.
 */
final class Utf8Arguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private Utf8Arguments() {}

  /**
   * The arguments that were typed.
   *
   * @param decoded by the JVM
   * @throws CommandFailure if one is not UTF-8
   */
  static String[] utf8(String... decoded) {
    return utf8(commandLine(), System.getProperty("sun.jnu.encoding", ""), decoded);
  }

  /**
   * The same.
   *
   * @param commandLine of the process, each word ended by a zero byte, where that is known
   * @param encoding that the JVM decoded by
   */
  static String[] utf8(Optional<byte[]> commandLine, String encoding, String... decoded) {
    boolean byUtf8 = encoding.toUpperCase(Locale.ROOT).equals("UTF-8");
    if (byUtf8 && Arrays.stream(decoded).noneMatch(each -> each.contains("\uFFFD"))) {
      return decoded;
    }
    Optional<List<byte[]>> raw = commandLine.flatMap(bytes -> lastWords(bytes, decoded.length));
    String[] typed = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      int index = i;
      typed[i] =
          raw.map(words -> strictly(words.get(index), index + 1))
              .orElseGet(() -> certain(decoded[index], byUtf8, index + 1));
    }
    return typed;
  }

  /** Without the bytes only that is certain which no decoding changes. */
  private static String certain(String decoded, boolean byUtf8, int number) {
    boolean isCertain =
        byUtf8 ? !decoded.contains("\uFFFD") : decoded.chars().allMatch(c -> c < 0x80 && c != '?');
    if (!isCertain) {
      throw CommandFailure.usage(
          "argument "
              + number
              + " cannot be told from the locale's text: "
              + TerminalEscapes.text(decoded)
              + "; run it in a UTF-8 locale");
    }
    return decoded;
  }

  private static String strictly(byte[] word, int number) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(word)).toString();
    } catch (CharacterCodingException notText) {
      throw CommandFailure.usage(
          "argument " + number + " is not UTF-8: '" + TerminalEscapes.bytes(word) + "'");
    }
  }

  /** Options of the JVM come first, so the last words are the arguments. */
  private static Optional<List<byte[]>> lastWords(byte[] commandLine, int count) {
    List<byte[]> words = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < commandLine.length; i++) {
      if (commandLine[i] == 0) {
        words.add(Arrays.copyOfRange(commandLine, start, i));
        start = i + 1;
      }
    }
    return words.size() < count
        ? Optional.empty()
        : Optional.of(words.subList(words.size() - count, words.size()));
  }

  private static Optional<byte[]> commandLine() {
    try {
      return Files.isReadable(COMMAND_LINE)
          ? Optional.of(Files.readAllBytes(COMMAND_LINE))
          : Optional.empty();
    } catch (IOException notToBeHad) {
      return Optional.empty();
    }
  }
}
