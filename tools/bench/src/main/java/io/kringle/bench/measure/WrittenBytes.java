package io.kringle.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Reads how much a benchmark's process and its children have written to files, from Linux's {@code
 * /proc/PID/io}. It includes files that were deleted before they left the page cache.
 */
public final class WrittenBytes {
  private static final String FIELD = "write_bytes: ";

  private WrittenBytes() {}

  /** Returns the total. Two readings compare only if no child exited in between. */
  public static long total() throws IOException {
    ProcessHandle self = ProcessHandle.current();
    long total = 0;
    for (ProcessHandle process : Stream.concat(Stream.of(self), self.children()).toList()) {
      for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/io"))) {
        if (line.startsWith(FIELD)) {
          total += Long.parseLong(line.substring(FIELD.length()));
        }
      }
    }
    return total;
  }
}
