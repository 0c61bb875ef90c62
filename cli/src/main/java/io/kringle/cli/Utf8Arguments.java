package io.kringle.cli;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decodes the command-line arguments as UTF-8, regardless of the locale. The JVM decodes them by
 * the locale before {@code main} runs, and replaces unmappable bytes. On Linux, the original bytes
 * are still available.
 */
final class Utf8Arguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private Utf8Arguments() {}

  /** Returns the original arguments; throws a {@link CommandFailure} if one is not UTF-8. */
  static String[] utf8(String... decoded) {
    return utf8(commandLine(), System.getProperty("sun.jnu.encoding", ""), decoded);
  }

  /**
   * Decodes the arguments from the given command line.
   *
   * @param commandLine the NUL-terminated words of the process's command line, if available
   * @param encoding the encoding with which the JVM decoded the arguments
   */
  static String[] utf8(Optional<byte[]> commandLine, String encoding, String... decoded) {
    boolean isUtf8 = encoding.toUpperCase(Locale.ROOT).equals("UTF-8");
    if (isUtf8 && Arrays.stream(decoded).noneMatch(each -> each.contains("\uFFFD"))) {
      return decoded;
    }
    Optional<List<byte[]>> raw = commandLine.flatMap(bytes -> lastWords(bytes, decoded.length));
    String[] arguments = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      int index = i;
      arguments[i] =
          raw.map(words -> decodeStrictly(words.get(index), index + 1))
              .orElseGet(() -> unambiguous(decoded[index], isUtf8, index + 1));
    }
    return arguments;
  }

  /** Without the original bytes, accepts only text that no decoding can have altered. */
  private static String unambiguous(String decoded, boolean isUtf8, int number) {
    boolean isUnambiguous =
        isUtf8 ? !decoded.contains("\uFFFD") : decoded.chars().allMatch(c -> c < 0x80 && c != '?');
    if (!isUnambiguous) {
      throw CommandFailure.usage(
          "argument %s cannot be decoded reliably in this locale: %s; use a UTF-8 locale"
              .formatted(number, TerminalEscapes.text(decoded)));
    }
    return decoded;
  }

  private static String decodeStrictly(byte[] word, int number) {
    return Utf8.decode(word)
        .orElseThrow(() ->
            CommandFailure.usage(
                "argument " + number + " is not UTF-8: '" + TerminalEscapes.bytes(word) + "'"));
  }

  /** Returns the arguments, which follow the JVM options. */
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
      return Optional.of(Files.readAllBytes(COMMAND_LINE));
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }
}
