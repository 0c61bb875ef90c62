package io.kringle.cli.support;

import io.kringle.common.io.FileFailures;
import io.kringle.common.io.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Reads files that contain secrets and must be accessible to their owner only. */
public final class SecretFileReader {
  private static final Set<PosixFilePermission> FORBIDDEN =
      PosixFilePermissions.fromString("---rw-rw-");

  private SecretFileReader() {}

  /**
   * Reads a file; fails if other users can access it. {@code content} names the secret in errors.
   */
  public static String read(String content, Path file) {
    try {
      if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Set<PosixFilePermission> allowed = Files.getPosixFilePermissions(file);
        if (FORBIDDEN.stream().anyMatch(allowed::contains)) {
          throw CommandFailure.usage(
              "other users can read or change %s in %s: restrict access with chmod 600 %2$s"
                  .formatted(content, file));
        }
      }
      return TextInput.read(file).strip();

    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "cannot read " + content + " in " + file + ": " + FileFailures.explain(unreadable));
    }
  }
}
