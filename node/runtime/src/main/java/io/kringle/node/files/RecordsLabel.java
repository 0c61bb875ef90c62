package io.kringle.node.files;

import io.kringle.node.config.Release;
import io.kringle.node.spi.ApiFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * The file {@code format.txt} among a node's records. It repeats the format from {@code
 * identity.json}, because an operator may take the two from different copies.
 */
record RecordsLabel(Path records) {
  private Path file() {
    return records.resolve("format.txt");
  }

  /** Returns the format; empty if there is no file. */
  OptionalInt read() {
    if (!Files.exists(file())) {
      return OptionalInt.empty();
    }
    try {
      String text = Files.readString(file(), StandardCharsets.ISO_8859_1).strip();
      if (!text.matches("[0-9]{1,9}")) {
        throw ApiFailures.cannotStart(
            file()
                + " is corrupt: it must hold only the number of the records' format. Restore it"
                + " from a copy, or write the 'format' of identity.json into it");
      }
      return OptionalInt.of(Integer.parseInt(text));
    } catch (IOException unreadable) {
      throw NodeFiles.failure("cannot read " + file(), unreadable);
    }
  }

  /** States the current format, unless the label does. */
  void ensure() {
    if (read().orElse(0) != Release.FORMAT) {
      NodeFiles.write(file(), Release.FORMAT + "\n");
    }
  }
}
