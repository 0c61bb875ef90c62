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
 * Logs the task attempts of one process to a file. It writes them into a file that is mapped into
 * its memory: what a process has written there outlives it, however it ends. Times are those of
 * {@link System#nanoTime}, on Linux the same clock for all processes.
 */
final class AttemptFile {
  private static final String PREFIX = "attempts-";
  private static final int MAX_SIZE = 1 << 22;

  /** The task and the attempt, when it began, and when it ended. */
  private static final int RECORD = Integer.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES;

  private static final int BEGUN = Integer.BYTES + Integer.BYTES;
  private static final int ENDED = BEGUN + Long.BYTES;

  /** A time is written after what it is the time of, and read before. */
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
          file.map(FileChannel.MapMode.READ_WRITE, 0, (long) MAX_SIZE * RECORD);
      this.records = mapped.order(ByteOrder.nativeOrder());
    }
  }

  /** A new one, for a process with a node at this place. */
  static AttemptFile create(Path directory, int place) {
    try {
      return new AttemptFile(Files.createTempFile(directory, PREFIX + place + "-", ""));
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  /** Those of all processes that there were, with a node at this place. */
  static List<AttemptFile> of(Path directory, int place) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith(PREFIX + place + "-"))
          .map(AttemptFile::open)
          .toList();
    }
  }

  /** The same of all these places. */
  static List<AttemptFile> ofAll(Path directory, int places) throws IOException {
    List<AttemptFile> files = new ArrayList<>();
    for (int place = 0; place < places; place++) {
      files.addAll(of(directory, place));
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

  /** An attempt begins; returned is what {@link #ended} is to be told. */
  int begun(int task, int attempt) {
    int at = count.getAndIncrement() * RECORD;
    records.putInt(at, task).putInt(at + Integer.BYTES, attempt);
    TIMES.setVolatile(records, at + BEGUN, System.nanoTime());
    return at;
  }

  /** It has succeeded. */
  void ended(int begun) {
    TIMES.setVolatile(records, begun + ENDED, System.nanoTime());
  }

  /** Takes attempts. */
  interface Reader {
    /**
     * Takes one.
     *
     * @param ended 0: it has not
     */
    void read(int task, int attempt, long begun, long ended);
  }

  /** Reads all attempts so far, in about the order in which they began. */
  void read(Reader reader) {
    for (int at = 0; at < MAX_SIZE * RECORD; at += RECORD) {
      long ended = (long) TIMES.getVolatile(records, at + ENDED);
      long begun = (long) TIMES.getVolatile(records, at + BEGUN);
      if (begun == 0) {
        return;
      }
      reader.read(records.getInt(at), records.getInt(at + Integer.BYTES), begun, ended);
    }
  }
}
