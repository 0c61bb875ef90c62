package io.kringle.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Delays each read of a table file by 1 ms, in all processes of a benchmark. It switches the
 * library {@code tools/bench/slow-disk.c}, which {@code tools/bench/run} builds and preloads.
 */
final class SlowDisk {
  private static final String VARIABLE = "SLOW_DISK_FLAG";

  private final Path flag;

  SlowDisk() {
    String name = System.getenv(VARIABLE);
    if (name == null || System.getenv("LD_PRELOAD") == null) {
      throw new IllegalStateException(
          "LD_PRELOAD or "
              + VARIABLE
              + " is not set; start this benchmark with tools/bench/run disk");
    }
    flag = Path.of(name);
  }

  void setSlow(boolean isSlow) throws IOException {
    if (isSlow) {
      Files.writeString(flag, "");
    } else {
      Files.deleteIfExists(flag);
    }
  }
}
