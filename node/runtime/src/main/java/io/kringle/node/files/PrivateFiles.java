package io.kringle.node.files;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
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
    if (Files.isDirectory(path)) {
      return;
    }
    Path above = path.toAbsolutePath().getParent();
    if (above != null) {
      Files.createDirectories(above);
    }
    Files.createDirectory(path, hasPermissions(path) ? asAttributes(DIRECTORY) : NOTHING);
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
      Files.walkFileTree(top, new Closing(found));
    }
    return found;
  }

  private static final class Closing extends SimpleFileVisitor<Path> {
    private final List<Open> found;

    Closing(List<Open> found) {
      this.found = found;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
        throws IOException {
      close(directory);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      if (!attributes.isSymbolicLink()) {
        close(file);
      }
      return FileVisitResult.CONTINUE;
    }

    /** Ignores files that are gone, as RocksDB deletes files at any time. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
      if (failure instanceof NoSuchFileException) {
        return FileVisitResult.CONTINUE;
      }
      throw failure;
    }

    private void close(Path path) throws IOException {
      PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
      try {
        PosixFileAttributes attributes = view.readAttributes();
        Set<PosixFilePermission> allowed = attributes.permissions();
        Set<PosixFilePermission> owners = EnumSet.noneOf(PosixFilePermission.class);
        owners.addAll(allowed);
        owners.retainAll(DIRECTORY);
        if (!owners.equals(allowed)) {
          found.add(new Open(path, PosixFilePermissions.toString(allowed)));
          view.setPermissions(owners);
        }
      } catch (NoSuchFileException gone) {
        // RocksDB has deleted it.
      }
    }
  }
}
