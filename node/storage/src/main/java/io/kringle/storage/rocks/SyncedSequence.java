package io.kringle.storage.rocks;

import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Notes how far the write-ahead log has been synced. A log that was cut short later looks just like
 * one that ends with an unfinished write, and no other node may know better.
 *
 * <p>Invariant: the note never exceeds what was synced. So it needs no sync itself, and an old,
 * missing or torn note only proves less.
 */
final class SyncedSequence {
  static final String NAME = "synced.bin";

  private final NumberFile file;

  SyncedSequence(Path directory) {
    file = new NumberFile(directory.resolve(NAME));
  }

  /** Returns the noted sequence number, or 0. A storage that opens below it has lost writes. */
  long read() throws IOException {
    return file.read();
  }

  /** Removes the note, once the loss that it shows is recorded. */
  void forget() throws IOException {
    SyncedFiles.delete(file.path());
  }

  /** Overwrites the note in place, and returns whether that has succeeded. */
  boolean write(long synced) {
    return file.write(synced);
  }
}
