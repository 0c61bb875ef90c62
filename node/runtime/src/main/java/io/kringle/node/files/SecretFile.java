package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes files that only their owner can read, and that survive a power failure. */
public final class SecretFile {
  private SecretFile() {}

  /**
   * Creates a file.
   *
   * @throws IOException if it exists or cannot be written
   */
  public static void create(Path file, String content) throws IOException {
    try {
      SyncedFiles.create(file, content.getBytes(UTF_8), PrivateFiles.attributes(file));
    } catch (FileAlreadyExistsException taken) {
      throw taken;
    } catch (IOException failed) {
      // A partial secret would block the next attempt.
      Files.deleteIfExists(file);
      throw failed;
    }
  }

  /** Creates a directory that only its owner can use, unless it exists. */
  public static void createDirectory(Path directory) throws IOException {
    PrivateFiles.createDirectory(directory);
  }

  /** Appends to a file, and creates it if necessary. */
  public static void append(Path file, String content) throws IOException {
    SyncedFiles.append(file, content.getBytes(UTF_8), PrivateFiles.attributes(file));
  }
}
