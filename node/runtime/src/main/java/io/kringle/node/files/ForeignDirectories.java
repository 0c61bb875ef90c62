package io.kringle.node.files;

import io.kringle.node.spi.ApiFailures;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Keeps a new node out of a directory such as {@code /var/lib} or a user's home. The node would
 * restrict the permissions of all that is in it, and delete {@code scratch/}.
 *
 * <p>A node writes its identity before it creates a subdirectory, so those of a directory without
 * an identity are someone else's. Plain files prove nothing: operators put settings and
 * certificates there, under any name.
 */
final class ForeignDirectories {
  /** What an operator may keep of an earlier node, such as its blobs for a restore. */
  private static final Pattern OF_EARLIER_NODE = Pattern.compile("blobs|records(\\..*)?");

  private ForeignDirectories() {}

  /** Throws if the directory belongs to no node, and has other subdirectories. Changes nothing. */
  static void refuse(Path path) {
    // The later checks explain a path that is no readable directory.
    if (!Files.isDirectory(path) || !Files.isReadable(path) || new IdentityFile(path).exists()) {
      return;
    }
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(path, PrivateFiles::belongsToNode)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        if (Files.isDirectory(entry) && !OF_EARLIER_NODE.matcher(name).matches()) {
          throw ApiFailures.cannotStart(
              ("the data directory %s has no identity.json, but contains the directory '%s': a new"
                      + " node needs a directory of its own, so move that away, or set kringle.data"
                      + " (--data) to a new directory")
                  .formatted(path, name));
        }
      }
    } catch (IOException | DirectoryIteratorException failed) {
      throw NodeFiles.failure("cannot use the data directory " + path, failed);
    }
  }
}
