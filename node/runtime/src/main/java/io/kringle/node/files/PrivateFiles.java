package io.kringle.node.files;

import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Restricts files and directories to their owner (0600 and 0700). Does nothing on a file system
 * without POSIX permissions.
 */
final class PrivateFiles {
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final FileAttribute<?>[] NOTHING = {};

  private PrivateFiles() {}

  /**
   * A file or directory that other users could use.
   *
   * @param mode its permissions, such as {@code rwxr-xr-x}
   */
  record Open(Path path, String mode) {}

  /** Returns the attributes for a new private file. */
  static FileAttribute<?>[] attributes(Path place) {
    return hasPermissions(place) ? asAttributes(FILE) : NOTHING;
  }

  /** Creates a private directory if it does not exist. Missing parents get default permissions. */
  static void createDirectory(Path path) throws IOException {
    SyncedFiles.createDirectories(path, hasPermissions(path) ? asAttributes(DIRECTORY) : NOTHING);
  }

  private static FileAttribute<?>[] asAttributes(Set<PosixFilePermission> allowed) {
    return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(allowed)};
  }

  private static boolean hasPermissions(Path place) {
    return place.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /**
   * Removes all permissions of other users from a directory tree. Concurrently created files may be
   * missed; links are not followed.
   *
   * @return the files that were accessible, the directory first
   * @throws IOException if a file belongs to another user
   */
  static List<Open> close(Path top) throws IOException {
    List<Open> found = new ArrayList<>();
    if (hasPermissions(top)) {
      close(top, found);
    }
    return found;
  }

  /** Returns false for {@code lost+found}, which belongs to the file system. */
  static boolean belongsToNode(Path entry) {
    return !entry.endsWith("lost+found");
  }

  private static void close(Path path, List<Open> found) throws IOException {
    try {
      PosixFileAttributes attributes =
          Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      Set<PosixFilePermission> owners = new HashSet<>(attributes.permissions());
      if (!attributes.isSymbolicLink() && owners.retainAll(DIRECTORY)) {
        found.add(new Open(path, PosixFilePermissions.toString(attributes.permissions())));
        Files.setPosixFilePermissions(path, owners);
      }
      if (attributes.isDirectory()) {
        try (DirectoryStream<Path> children =
            Files.newDirectoryStream(path, PrivateFiles::belongsToNode)) {
          for (Path child : children) {
            close(child, found);
          }
        }
      }
    } catch (NoSuchFileException gone) {
      // RocksDB deletes files at any time.
    } catch (DirectoryIteratorException unreadable) {
      throw unreadable.getCause();
    }
  }
}
