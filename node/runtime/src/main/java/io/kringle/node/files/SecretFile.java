package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Writes files that only their owner can read. */
public final class SecretFile {
  private SecretFile() {}

  /**
   * Makes a new file.
   *
   * @throws IOException if there is one already, or it cannot be written
   */
  public static void create(Path file, String content) throws IOException {
    try (FileChannel empty =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PrivateFiles.attributes(file))) {
      write(empty, content);
    } catch (FileAlreadyExistsException taken) {
      throw taken;
    } catch (IOException failed) {
      // A part of a secret would only be in the way of the next try.
      Files.deleteIfExists(file);
      throw failed;
    }
  }

  /** Adds to a file, which is made if there is none. */
  public static void append(Path file, String content) throws IOException {
    try (FileChannel end =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PrivateFiles.attributes(file))) {
      write(end, content);
    }
  }

  private static void write(FileChannel channel, String content) throws IOException {
    ByteBuffer rest = ByteBuffer.wrap(content.getBytes(UTF_8));
    while (rest.hasRemaining()) {
      channel.write(rest);
    }
    channel.force(true);
  }
}
