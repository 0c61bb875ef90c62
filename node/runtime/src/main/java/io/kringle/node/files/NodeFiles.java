package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleException;
import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.node.spi.ApiFailures;
import java.io.IOException;
import java.nio.file.Path;

/** Writes the small files of a node, and describes file errors for an operator. */
final class NodeFiles {

  private NodeFiles() {}

  /** Returns the exception that ends a start; {@code problem} names the file. */
  static KringleException failure(String problem, Exception cause) {
    return ApiFailures.cannotStart(problem + ": " + FileFailures.explain(cause), cause);
  }

  /** Replaces a file atomically, or throws an exception that names it. */
  static void write(Path file, String content) {
    try {
      AtomicFile.write(file, content.getBytes(UTF_8));
    } catch (IOException unwritable) {
      throw failure("cannot write " + file, unwritable);
    }
  }
}
