package io.kringle.storage.rocks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the size of the deleted rows that still take space. It outlasts a restart, because
 * RocksDB finds such rows only in a compaction, which an idle node never runs. Thread-safe.
 */
final class DeletedBytes {
  private final NumberFile file;
  private final AtomicLong bytes = new AtomicLong();

  private DeletedBytes(NumberFile file) {
    this.file = file;
  }

  static DeletedBytes read(Path directory) throws IOException {
    DeletedBytes deleted = new DeletedBytes(new NumberFile(directory.resolve("deleted.bin")));
    deleted.bytes.set(deleted.file.read());
    return deleted;
  }

  long get() {
    return bytes.get();
  }

  /** Changes the estimate in memory. */
  void add(long more) {
    bytes.addAndGet(more);
  }

  /** Writes the estimate to its file, and so may block. */
  synchronized void save() {
    file.write(bytes.get());
  }
}
