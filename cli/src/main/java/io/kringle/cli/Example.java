package io.kringle.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A sample command line with its explanation, which {@code --help} shows. {@code examples.txt} has
 * each as a comment and a command line.
 */
record Example(String purpose, String commandLine) {
  private static final int MAX_PER_COMMAND = 3;

  /** Returns the first examples of a command, such as {@code kringle task}, or its subcommands. */
  static List<Example> of(String command) {
    return Pattern.compile("(?m)^# (.+)\\R(" + Pattern.quote(command) + "(?: .*)?)$")
        .matcher(readAll())
        .results()
        .limit(MAX_PER_COMMAND)
        .map(match -> new Example(match.group(1), match.group(2)))
        .toList();
  }

  private static String readAll() {
    try (InputStream in =
        Objects.requireNonNull(Example.class.getResourceAsStream("examples.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
