package io.kringle.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compares or updates a Markdown table that is generated from the code. */
public final class GeneratedTable {
  private GeneratedTable() {}

  /**
   * Returns the lines of a table in the document. If the system property {@code kringle.golden} is
   * {@code write}, first replaces the table with the expected lines.
   *
   * @param expected the generated table; its first line identifies the table
   * @throws IllegalArgumentException if the document has no table with that first line
   */
  public static List<String> read(Path document, List<String> expected) throws IOException {
    List<String> lines = Files.readAllLines(document);
    int start = lines.indexOf(expected.get(0));
    if (start < 0) {
      throw new IllegalArgumentException(document + " has no table " + expected.get(0));
    }
    int end = start;
    while (end < lines.size() && lines.get(end).startsWith("|")) {
      end++;
    }
    if (!"write".equals(System.getProperty("kringle.golden"))) {
      return lines.subList(start, end);
    }
    List<String> updated = new ArrayList<>(lines.subList(0, start));
    updated.addAll(expected);
    updated.addAll(lines.subList(end, lines.size()));
    Files.write(document, updated);
    return expected;
  }
}
