package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.bench.measure.WrittenBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Measures what the disk costs a ring of three nodes, and exits with code 1 if a target is missed.
 *
 * <p>The part {@code cached} uses few records. It compares puts at the default durability with puts
 * in memory, and both gets and puts with {@code --baseline GETS,PUTS}, the rates that another build
 * has reached on the same machine. The part {@code uncached} is {@link UncachedBenchmark}.
 */
public final class DiskBenchmark {
  private static final String DEFAULTS =
      "--parts cached,uncached --records 1000000 --cache-mib 32 --memtable-mib 16 --in-flight 128"
          + " --insert-seconds 240 --warm-up 5 --rounds 3 --millis 4000 --baseline 0,0";

  private static final int CACHED_KEYS = 10_000;
  private static final double BASELINE_TARGET = 0.95;
  private static final double MEMORY_TARGET = 0.5;

  private DiskBenchmark() {}

  private record Round(Measured get, Measured put, Measured memoryPut, long writtenBytes) {}

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds = true;
    for (String part : options.texts("parts")) {
      holds &=
          switch (part) {
            case "cached" -> measureCached(options);
            case "uncached" -> UncachedBenchmark.measure(options);
            default ->
                throw new IllegalArgumentException("--parts must be cached or uncached: " + part);
          };
    }
    if (!holds) {
      System.exit(1);
    }
  }

  /** The two rings take turns, so that they share the state of the machine. */
  private static boolean measureCached(BenchOptions options)
      throws IOException, InterruptedException {
    List<Round> rounds = new ArrayList<>();
    try (BenchRing disk = ring("os");
        BenchRing memory = ring("memory")) {
      preload(disk);
      preload(memory);
      for (int i = -options.number("warm-up"); i < options.number("rounds"); i++) {
        Measured get = drive(disk, options, () -> disk.node().store().get(randomKey()));
        long before = WrittenBytes.total();
        Measured put = drive(disk, options, () -> put(disk.node()));
        long written = WrittenBytes.total() - before;
        Measured memoryPut = drive(memory, options, () -> put(memory.node()));
        if (i >= 0) {
          rounds.add(new Round(get, put, memoryPut, written));
        }
      }
    }
    return print(rounds, options.numbers("baseline"));
  }

  static BenchRing ring(String durability, String... settings) throws IOException {
    return new BenchRing(
        NodeRole.PLAIN, durability, BenchRing.COPIES, BenchRing.COPIES, "open", settings);
  }

  /** Waits for a new ring, and stores a value for each {@link #randomKey}. */
  static void preload(BenchRing ring) throws InterruptedException {
    ring.awaitReplicated();
    Load.preload(CACHED_KEYS, number -> ring.node().store().put(key(number), Load.payload()));
  }

  private static Measured drive(
      BenchRing ring, BenchOptions options, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return ring.drive(Load.SATURATING, options.millis("millis"), operation);
  }

  static CompletionStage<?> put(Kringle node) {
    return node.store().put(randomKey(), randomValue(Load.PAYLOAD));
  }

  static String randomKey() {
    return key(ThreadLocalRandom.current().nextInt(CACHED_KEYS));
  }

  /** Returns keys of equal length, in no order. */
  static String key(int number) {
    return "user/" + Long.toHexString(number * 0x9E3779B97F4A7C15L | Long.MIN_VALUE);
  }

  /** Returns a value that cannot be compressed. */
  static byte[] randomValue(int bytes) {
    byte[] value = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(value);
    return value;
  }

  /** Prints the bytes that each replica has written to files, per byte of keys and values. */
  static void printAmplification(String what, long writtenBytes, long puts, int valueBytes) {
    double stored = (double) BenchRing.COPIES * puts * (key(0).length() + valueBytes);
    new ResultLine()
        .add("what=%s value-bytes=%d", what, valueBytes)
        .add("written-per-stored-byte=%.2f", writtenBytes / stored)
        .print();
  }

  private static boolean print(List<Round> rounds, List<Integer> baseline) {
    Measured get = Rounds.sortForMedian(rounds, round -> round.get().rate()).get();
    Measured put = Rounds.sortForMedian(rounds, round -> round.put().rate()).put();
    boolean holds = printAgainstBaseline("cached-get", get, baseline.get(0));
    holds &= printAgainstBaseline("cached-put", put, baseline.get(1));
    printAmplification(
        "cached-put",
        rounds.stream().mapToLong(Round::writtenBytes).sum(),
        rounds.stream().mapToLong(round -> round.put().count()).sum(),
        Load.PAYLOAD);
    Round median =
        Rounds.sortForMedian(rounds, round -> round.put().rate() / round.memoryPut().rate());
    double ratio = median.put().rate() / median.memoryPut().rate();
    return new ResultLine()
            .add("what=cached-put os=%.0f/s", median.put().rate())
            .add("memory=%.0f/s", median.memoryPut().rate())
            .add("os-cpu-us=%.1f", median.put().processorMicros())
            .add("memory-cpu-us=%.1f", median.memoryPut().processorMicros())
            .add("ratio=%.2f target=%.1f", ratio, MEMORY_TARGET)
            .printVerdict(ratio >= MEMORY_TARGET)
        && holds;
  }

  static boolean printAgainstBaseline(String what, Measured round, int baseline) {
    ResultLine line = new ResultLine().add("what=%s", what).add(round);
    if (baseline == 0) {
      line.printWithLoad();
      return true;
    }
    double ratio = round.rate() / baseline;
    return line.add("baseline=%d ratio=%.2f target=%.2f", baseline, ratio, BASELINE_TARGET)
        .printVerdict(ratio >= BASELINE_TARGET);
  }
}
