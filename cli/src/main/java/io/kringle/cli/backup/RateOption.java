package io.kringle.cli.backup;

import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.support.CommandFailure;
import io.kringle.common.RateLimiter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import picocli.CommandLine.Option;

/** The option {@code --rate}, which limits the bytes per second of a backup or restore. */
final class RateOption {
  /** At this rate, the largest page takes a sixth of the time for which a snapshot is kept. */
  private static final double MIN_RATE = 0.1;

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
    return new Pacer(rate.get() * (1 << 20));
  }

  /** Time lost in a stall is not made up, so that no burst follows. */
  private static final class Pacer implements LongConsumer {
    private final RateLimiter limiter;
    private long previousBytes;
    private long previousAt = System.nanoTime();

    Pacer(double bytesPerSecond) {
      limiter = new RateLimiter(bytesPerSecond, 0);
    }

    @Override
    public void accept(long bytes) {
      // The transfer of these bytes began when the previous call returned.
      limiter.take(bytes - previousBytes, previousAt);
      NanoDeadlines.sleep(Duration.ofNanos(limiter.delay(System.nanoTime())));
      previousBytes = bytes;
      previousAt = System.nanoTime();
    }
  }
}
