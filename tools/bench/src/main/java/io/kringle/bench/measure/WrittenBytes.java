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
    long total = 0;
    for (ProcessHandle process : Stream.concat(Stream.of(self), self.children()).toList()) {
      for (String line : lines(process)) {
        if (line.startsWith(FIELD)) {
          total += Long.parseLong(line.substring(FIELD.length()));
        }
      }
    }
    return total;
  }

  private static List<String> lines(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/io"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
