package io.kringle.storage.rocks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Identifies the memory in which the operating system keeps the unsynced writes of a directory.
 * While the identity stays the same, those writes exist, whatever happens to the process or to its
 * container.
 */
final class PageCache {
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Path BLOCK_DEVICES = Path.of("/sys/dev/block");
  private static final Path FILE_SYSTEMS = Path.of("/sys/fs");

  private PageCache() {}

  /** Returns the identity; empty on a system other than Linux. */
  static Optional<String> identity(Path directory) {
    try {
      return Optional.of(Files.readString(BOOT_ID).strip() + " " + mount(directory).orElse("-"));
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  /**
   * A disk can lose its power or its connection while the kernel runs on, and is then mounted
   * again. For ext4 and XFS, Linux creates {@code /sys/fs/TYPE/DEVICE} with a new inode number each
   * time. Unlike a mount id, that number is the same in every container and bind mount.
   */
  private static Optional<String> mount(Path directory) {
    try (DirectoryStream<Path> types = Files.newDirectoryStream(FILE_SYSTEMS)) {
      String numbers = deviceNumbers((Long) Files.getAttribute(directory, "unix:dev"));
      String device = String.valueOf(BLOCK_DEVICES.resolve(numbers).toRealPath().getFileName());
      for (Path type : types) {
        if (Files.isDirectory(type.resolve(device))) {
          return Optional.of(device + ":" + Files.getAttribute(type.resolve(device), "unix:ino"));
        }
      }
      return Optional.empty();
    } catch (IOException noBlockDevice) {
      return Optional.empty();
    }
  }

  /** Formats a {@code dev_t} as {@code MAJOR:MINOR}, which have 12 and 20 bits in Linux. */
  static String deviceNumbers(long device) {
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    return major + ":" + minor;
  }
}
