package io.kringle.cli.support;

import io.kringle.common.io.FileFailures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Checks the name of an output file before a command starts its work. */
public final class OutputPath {
  private OutputPath() {}

  /** Returns the path; fails with a usage error if no file can be created there. */
  public static Path of(String file) {
    Path target = Path.of(file).toAbsolutePath();
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw CommandFailure.usage("'" + file + "' is not a regular file; use - for a pipe");
    }
    Path directory = Objects.requireNonNull(target.getParent());
    if (!Files.isDirectory(directory)) {
      throw CommandFailure.usage("there is no directory '" + directory + "'; create it first");
    }
    if (!Files.isWritable(directory)) {
      throw CommandFailure.usage(
          "the directory '%s' is not writable; choose another, or %s"
              .formatted(directory, FileFailures.accessAdvice()));
    }
    return target;
  }
}
