package io.kringle.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads how much a benchmark's process and its children have written to files, from Linux's {@code
 * /proc/PID/io}. It includes files that were deleted before they left the page cache.
 */
public final class WrittenBytes {
  private static final String FIELD = "write_bytes: ";

  private WrittenBytes() {}

  /** Returns the total. Two readings compare only if no child exited in between. */
  public static long total() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.children())
        .flatMap(process -> lines(process).stream())
        .filter(line -> line.startsWith(FIELD))
        .mapToLong(line -> Long.parseLong(line.substring(FIELD.length())))
        .sum();
  }

  private static List<String> lines(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/io"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
