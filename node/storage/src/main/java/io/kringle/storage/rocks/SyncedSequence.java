package io.kringle.storage.rocks;

import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Notes how far the write-ahead log has been synced. A log that was cut short later looks just like
 * one that ends with an unfinished write, and no other node may know better.
 *
 * <p>Invariant: the note never exceeds what was synced. So it needs no sync itself, and an old,
 * missing or torn note only proves less. It holds the number and its complement.
 */
final class SyncedSequence {
  static final String NAME = "synced.bin";

  private static final int BYTES = 2 * Long.BYTES;

  private final Path file;

  SyncedSequence(Path directory) {
    file = directory.resolve(NAME);
  }

  /** Returns the noted sequence number, or 0. A storage that opens below it has lost writes. */
  long read() throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) != BYTES) {
      return 0;
    }
    ByteBuffer note = ByteBuffer.wrap(Files.readAllBytes(file));
    long noted = note.getLong();
    return noted == ~note.getLong() ? noted : 0;
  }

  /** Removes the note, once the loss that it shows is recorded. */
  void forget() throws IOException {
    SyncedFiles.delete(file);
  }

  /** Overwrites the note in place, and returns whether that has succeeded. */
  boolean write(long synced) {
    byte[] note = ByteBuffer.allocate(BYTES).putLong(synced).putLong(~synced).array();
    try {
      Files.write(file, note, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      return true;
    } catch (IOException unwritable) {
      return false;
    }
  }
}
