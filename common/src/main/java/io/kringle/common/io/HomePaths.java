package io.kringle.common.io;

import java.nio.file.Files;
import java.nio.file.Path;

/** Expands {@code ~/} in paths that no shell has seen, as in a file or after {@code --data=}. */
public final class HomePaths {
  private HomePaths() {}

  /** Returns the home directory of the user, as a shell would. */
  public static Path home() {
    String variable = System.getenv("HOME");
    return Path.of(
        variable == null || variable.isEmpty() ? System.getProperty("user.home") : variable);
  }

  /**
   * Returns a path with the home directory in place of a leading {@code ~}.
   *
   * @throws IllegalArgumentException if the path also exists as it is written
   */
  public static String expand(String path) {
    if (!path.equals("~") && !path.startsWith("~/")) {
      return path;
    }
    String expanded = home() + path.substring(1);
    if (Files.exists(Path.of(path))) {
      throw new IllegalArgumentException(
          "the path %s is ambiguous, because the working directory has a directory named '~': write %s or %s"
              .formatted(path, expanded, Path.of(path).toAbsolutePath()));
    }
    return expanded;
  }
}
