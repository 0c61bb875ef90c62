package io.kringle.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Logs the task attempts of one benchmark process to a memory-mapped file, which survives a kill.
 * Times are from {@link System#nanoTime}, which on Linux is the same clock for all processes.
 */
final class AttemptFile {
  private static final String PREFIX = "attempts-";
  private static final int MAX_ATTEMPTS = 1 << 22;

  /** The task and the attempt, when it began, and when it ended. */
  private static final int RECORD = Integer.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES;

  private static final int BEGUN = Integer.BYTES + Integer.BYTES;
  private static final int ENDED = BEGUN + Long.BYTES;

  /** A timestamp is written after the fields that it publishes, and read before them. */
  private static final VarHandle TIMES =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final Path path;
  private final ByteBuffer records;
  private final AtomicInteger count = new AtomicInteger();

  private AttemptFile(Path path) throws IOException {
    this.path = path;
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      MappedByteBuffer mapped =
          file.map(FileChannel.MapMode.READ_WRITE, 0, (long) MAX_ATTEMPTS * RECORD);
      this.records = mapped.order(ByteOrder.nativeOrder());
    }
  }

  static AttemptFile create(Path directory, int slot) {
    try {
      return new AttemptFile(Files.createTempFile(directory, PREFIX + slot + "-", ""));
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  /** Opens the files of all processes that ever ran the node in a slot. */
  static List<AttemptFile> of(Path directory, int slot) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith(PREFIX + slot + "-"))
          .map(AttemptFile::open)
          .toList();
    }
  }

  static List<AttemptFile> ofAll(Path directory, int slots) throws IOException {
    List<AttemptFile> files = new ArrayList<>();
    for (int slot = 0; slot < slots; slot++) {
      files.addAll(of(directory, slot));
    }
    return files;
  }

  private static AttemptFile open(Path path) {
    try {
      return new AttemptFile(path);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  Path path() {
    return path;
  }

  /** Logs the start of an attempt, and returns the offset to pass to {@link #ended}. */
  int begun(int task, int attempt) {
    int at = count.getAndIncrement() * RECORD;
    records.putInt(at, task).putInt(at + Integer.BYTES, attempt);
    TIMES.setVolatile(records, at + BEGUN, System.nanoTime());
    return at;
  }

  void ended(int begun) {
    TIMES.setVolatile(records, begun + ENDED, System.nanoTime());
  }

  interface Reader {
    /** Receives an attempt; {@code ended} is 0 unless the attempt has succeeded. */
    void read(int task, int attempt, long begun, long ended);
  }

  /** Reads all attempts so far, in about the order in which they began. */
  void read(Reader reader) {
    for (int at = 0; at < MAX_ATTEMPTS * RECORD; at += RECORD) {
      long ended = (long) TIMES.getVolatile(records, at + ENDED);
      long begun = (long) TIMES.getVolatile(records, at + BEGUN);
      if (begun == 0) {
        return;
      }
      reader.read(records.getInt(at), records.getInt(at + Integer.BYTES), begun, ended);
    }
  }
}
