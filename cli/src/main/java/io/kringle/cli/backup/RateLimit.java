package io.kringle.cli.backup;

import io.kringle.cli.support.CommandFailure;
import java.util.Optional;
import java.util.function.LongConsumer;
import picocli.CommandLine.Option;

/** The option {@code --rate}, which limits the bytes per second of a backup or restore. */
final class RateLimit {
  /** At this rate, the largest page takes a sixth of the time for which a snapshot is kept. */
  private static final double MIN_RATE = 0.1;

  private static final double NANOS_PER_BYTE_AT_ONE_MIB = 1e9 / (1 << 20);

  @Option(
      names = "--rate",
      paramLabel = "MIB",
      description = "Maximum rate in MiB per second; at least 0.1. Default: unlimited.")
  private Optional<Double> rate = Optional.empty();

  /** Returns a consumer of a growing byte count that blocks as long as the rate requires. */
  LongConsumer pacer() {
    if (rate.isEmpty()) {
      return bytes -> {};
    }
    if (rate.get().isNaN() || rate.get() < MIN_RATE) {
      throw CommandFailure.usage("--rate must be at least " + MIN_RATE + ", was " + rate.get());
    }
    return new Pacer(NANOS_PER_BYTE_AT_ONE_MIB / rate.get());
  }

  /** Time lost in a stall is not made up, so that no burst follows. */
  private static final class Pacer implements LongConsumer {
    private final double nanosPerByte;
    private long previousBytes;
    private long previousAt = System.nanoTime();

    Pacer(double nanosPerByte) {
      this.nanosPerByte = nanosPerByte;
    }

    @Override
    public void accept(long bytes) {
      long due = previousAt + (long) ((bytes - previousBytes) * nanosPerByte);
      HttpBackupEndpoint.sleep(due - System.nanoTime());
      previousBytes = bytes;
      previousAt = System.nanoTime();
    }
  }
}
