package io.kringle.testkit;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the project's source directory, for tests that read its files. */
public final class Checkout {
  private Checkout() {}

  /** Returns the directory of the parent pom, from any working directory below it. */
  public static Path root() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.isDirectory(folder.resolve(".mvn"))) {
        return folder;
      }
    }
    throw new IllegalStateException(
        "cannot find the project's root directory: no parent of the working directory contains"
            + " .mvn");
  }
}
