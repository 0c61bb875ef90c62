package io.kringle.cli.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;

/** Reads files with secrets, which only their owner may read. */
public final class SecretFileReader {
  private static final List<PosixFilePermission> OF_OTHERS =
      List.of(
          PosixFilePermission.GROUP_READ,
          PosixFilePermission.GROUP_WRITE,
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.OTHERS_WRITE);

  private SecretFileReader() {}

  /**
   * Reads a file.
   *
   * @param what is in it, for messages
   * @throws CommandFailure if other users may read it, or it cannot be read
   */
  public static String read(String what, Path file) {
    try {
      if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Set<PosixFilePermission> allowed = Files.getPosixFilePermissions(file);
        if (OF_OTHERS.stream().anyMatch(allowed::contains)) {
          throw CommandFailure.usage(
              "other users can read or change " + what + " in " + file + ": chmod 600 " + file);
        }
      }
      return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "cannot read " + what + " in " + file + ": " + unreadable.getClass().getSimpleName());
    }
  }
}
