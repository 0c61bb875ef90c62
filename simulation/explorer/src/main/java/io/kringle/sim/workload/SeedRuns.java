package io.kringle.sim.workload;

import io.kringle.sim.Figure;
import io.kringle.sim.Measurements;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs a simulation test for a range of random seeds in parallel, and aggregates the results. */
public final class SeedRuns {
  private static final long PRIME = 0x100000001b3L;

  private final Measurements measurements = new Measurements();
  private final SortedMap<Long, String> violations = new TreeMap<>();
  private final long first;
  private final long[] traceHashes;

  private SeedRuns(long first, int count) {
    this.first = first;
    this.traceHashes = new long[count];
  }

  /**
   * Runs the seeds, and returns when the last one has finished.
   *
   * @param config the configuration of the first of {@code count} consecutive seeds
   * @param listener receives each result as soon as it is known, one at a time, on any thread
   */
  public static SeedRuns run(
      Function<RunConfig, RunResult> workload,
      RunConfig config,
      int count,
      int threads,
      Consumer<RunResult> listener) {
    SeedRuns runs = new SeedRuns(config.seed(), count);
    AtomicInteger next = new AtomicInteger();
    Runnable worker =
        () -> {
          for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            runs.add(workload.apply(config.withSeed(config.seed() + i)), listener);
          }
        };
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      Stream.generate(() -> CompletableFuture.runAsync(worker, pool))
          .limit(threads)
          .toList()
          .forEach(CompletableFuture::join);
    } finally {
      pool.shutdownNow();
    }
    return runs;
  }

  private synchronized void add(RunResult result, Consumer<RunResult> listener) {
    measurements.merge(result.seed(), result.measurements());
    measurements.add(Figure.RUNS, 1);
    measurements.add(Figure.VIOLATIONS, result.violation().isPresent() ? 1 : 0);
    result.violation().ifPresent(violation -> violations.put(result.seed(), violation));
    traceHashes[(int) (result.seed() - first)] = result.traceHash();
    listener.accept(result);
  }

  /** Returns the measurements of all seeds. */
  public Measurements measurements() {
    return measurements;
  }

  /** Returns the violation of each failed seed. */
  public SortedMap<Long, String> violations() {
    return Collections.unmodifiableSortedMap(violations);
  }

  /** Returns a digest of all deliveries of all seeds. It does not depend on the thread count. */
  public long traceHash() {
    long hash = 0;
    for (long ofSeed : traceHashes) {
      hash = (hash ^ ofSeed) * PRIME;
      hash ^= hash >>> 29;
    }
    return hash;
  }
}
