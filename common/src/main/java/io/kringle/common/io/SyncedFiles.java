package io.kringle.common.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.EnumSet;
import java.util.Set;

/**
 * Changes files and directories so that the change survives a power failure once the method has
 * returned. Syncing a file saves only its content: its name is part of its directory, which needs a
 * sync of its own. {@link AtomicFile} replaces the content of a file.
 */
public final class SyncedFiles {
  private SyncedFiles() {}

  /** Creates a directory unless it exists. Missing parents are created without the attributes. */
  public static void createDirectories(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      Files.createDirectory(directory, attributes);
    } catch (FileAlreadyExistsException taken) {
      if (!Files.isDirectory(directory)) {
        throw taken;
      }
    }
    syncName(directory);
  }

  /** Creates a file, and fails if it exists. */
  public static void create(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    write(
        file,
        content,
        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        attributes);
  }

  /** Appends to a file, and creates it if necessary. */
  public static void append(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    write(
        file,
        content,
        EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
        attributes);
  }

  private static void write(
      Path file, byte[] content, Set<StandardOpenOption> options, FileAttribute<?>[] attributes)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file, options, attributes)) {
      ByteBuffer rest = ByteBuffer.wrap(content);
      while (rest.hasRemaining()) {
        channel.write(rest);
      }
      channel.force(true);
    }
    syncName(file);
  }

  /** Renames a directory or a file atomically. Its content must be synced already. */
  public static void rename(Path from, Path target) throws IOException {
    Files.move(from, target, StandardCopyOption.ATOMIC_MOVE);
    syncName(target);
  }

  /** Copies a file to a new one. */
  public static void copy(Path from, Path target) throws IOException {
    Files.copy(from, target);
    try (FileChannel channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    syncName(target);
  }

  /**
   * Syncs a directory and the files in it, which another program may have just written. It skips
   * links, subdirectories, and files that this user may not read.
   *
   * @param locked a file that is skipped too, because closing it would release this process's lock
   */
  public static void syncFilesIn(Path directory, Path locked) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && !file.equals(locked)) {
          sync(file);
        }
      }
    }
    sync(directory);
    syncName(directory);
  }

  /** Shortens a file. */
  public static void truncate(Path file, long size) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(size).force(true);
    }
  }

  /** Deletes a file, or a directory with its content, if it exists. */
  public static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      FileTrees.delete(path);
      syncName(path);
    }
  }

  /** Syncs the directory in which a name was created or removed. */
  private static void syncName(Path path) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      sync(directory);
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    } catch (AccessDeniedException unreadable) {
      // Windows opens no directory, and a drop box permits only writing.
    }
  }
}
