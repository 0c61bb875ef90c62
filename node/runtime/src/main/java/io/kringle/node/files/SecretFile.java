package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Writes files that only their owner can read. */
public final class SecretFile {
  private SecretFile() {}

  /**
   * Creates a file.
   *
   * @throws IOException if it exists or cannot be written
   */
  public static void create(Path file, String content) throws IOException {
    try {
      write(file, content.getBytes(UTF_8), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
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
    write(file, content.getBytes(UTF_8), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Writes to a file that only its owner can read, and syncs it. */
  static void write(Path file, byte[] content, OpenOption... options) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, Set.of(options), PrivateFiles.attributes(file))) {
      ByteBuffer rest = ByteBuffer.wrap(content);
      while (rest.hasRemaining()) {
        channel.write(rest);
      }
      channel.force(true);
    }
  }
}
