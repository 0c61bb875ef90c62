package io.kringle.testkit;

import java.nio.file.Files;
import java.nio.file.Path;

/** Where the sources of this build lie. */
public final class Checkout {
  private Checkout() {}

  /** The folder of the parent pom, from wherever in the checkout a test was started. */
  public static Path root() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.isDirectory(folder.resolve(".mvn"))) {
        return folder;
      }
    }
    throw new IllegalStateException("Not started inside a checkout");
  }
}
