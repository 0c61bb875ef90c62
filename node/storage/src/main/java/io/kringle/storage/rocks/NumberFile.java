package io.kringle.storage.rocks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Holds one number that a crash may lose, as it is never synced. The number's complement follows
 * it, and reveals a torn write.
 */
record NumberFile(Path path) {
  private static final int BYTES = 2 * Long.BYTES;

  /** Returns the number, or 0 if it is missing or torn. */
  long read() throws IOException {
    if (!Files.isRegularFile(path) || Files.size(path) != BYTES) {
      return 0;
    }
    ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(path));
    long number = content.getLong();
    return number == ~content.getLong() ? number : 0;
  }

  /** Overwrites the number in place, and returns whether that has succeeded. */
  boolean write(long number) {
    byte[] content = ByteBuffer.allocate(BYTES).putLong(number).putLong(~number).array();
    try {
      Files.write(path, content, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      return true;
    } catch (IOException unwritable) {
      return false;
    }
  }
}
