package io.kringle.beside;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Measures the throughput of a third-party task queue. One of three processes enqueues no-op tasks
 * of 100 bytes, and all run them, until the last outcome is recorded.
 */
public final class ThirdPartyQueueBenchmark {
  private static final int OTHERS = 2;
  private static final int BODY = 100;
  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long LOOK_EVERY_NANOS = 2_000_000;

  private final ThirdPartyQueue adapter;
  private final Runs runs;
  private final List<WorkerProcess> others;
  private final long roundNanos;

  private ThirdPartyQueueBenchmark(
      ThirdPartyQueue adapter, Runs runs, List<WorkerProcess> others, long roundNanos) {
    this.adapter = adapter;
    this.runs = runs;
    this.others = others;
    this.roundNanos = roundNanos;
  }

  /**
   * Runs it.
   *
   * @param given which queue, rounds to warm up, milliseconds of a round, and how many tasks are
   *     enqueued at a time in each round that counts
   */
  public static void main(String[] given) throws Exception {
    ThirdPartyQueueKind kind =
        ThirdPartyQueueKind.valueOf(given[0].toUpperCase(Locale.ROOT).replace('-', '_'));
    Runs runs = new Runs();
    List<WorkerProcess> others = new ArrayList<>();
    try (ThirdPartyQueue adapter = kind.found(runs)) {
      try {
        for (int i = 0; i < OTHERS; i++) {
          others.add(WorkerProcess.start(kind, adapter.address()));
        }
        ThirdPartyQueueBenchmark benchmark =
            new ThirdPartyQueueBenchmark(
                adapter, runs, others, Long.parseLong(given[2]) * 1_000_000);
        for (int i = 0; i < Integer.parseInt(given[1]); i++) {
          benchmark.round(WARM_UP_IN_FLIGHT);
        }
        for (String inFlight : given[3].split(",")) {
          System.out.println(benchmark.round(Integer.parseInt(inFlight)).describe(given[0]));
        }
      } finally {
        for (WorkerProcess other : others) {
          other.close();
        }
      }
    }
  }

  /**
   * The result of one round.
   *
   * @param nanos from the first enqueue to the last completion
   * @param enqueued sorted enqueue latencies
   * @param waits sorted delays from enqueue to start
   * @param processorNanos CPU time of all processes
   */
  private record Round(
      int inFlight, long nanos, long[] enqueued, long[] waits, long processorNanos) {
    String describe(String what) {
      return String.format(
          Locale.ROOT,
          "result what=%s in-flight=%d done=%.0f enqueue-us=%.1f enqueue-p99-us=%.1f"
              + " start-us=%.1f start-p99-us=%.1f cpu-us=%.1f",
          what,
          inFlight,
          waits.length * 1e9 / nanos,
          micros(enqueued, 50),
          micros(enqueued, 99),
          micros(waits, 50),
          micros(waits, 99),
          processorNanos / 1e3 / waits.length);
    }

    private static double micros(long[] sorted, int percentile) {
      return sorted[(int) (sorted.length * (long) percentile / 100)] / 1e3;
    }
  }

  private Round round(int inFlight) throws IOException, InterruptedException, ExecutionException {
    long processorBegin = processorNanos();
    long begin = System.nanoTime();
    long[] enqueued = enqueue(inFlight, begin + roundNanos);
    long enqueuedBy = System.nanoTime();
    while (done() < enqueued.length) {
      if (System.nanoTime() - enqueuedBy > TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "some enqueued tasks have still not finished after " + TIMEOUT);
      }
      LockSupport.parkNanos(LOOK_EVERY_NANOS);
    }
    List<Runs.Taken> all = new ArrayList<>(List.of(runs.take()));
    for (WorkerProcess other : others) {
      all.add(other.take());
    }
    long last = all.stream().mapToLong(Runs.Taken::last).max().orElseThrow();
    long[] waits = sorted(all.stream().map(Runs.Taken::waits));
    return new Round(inFlight, last - begin, enqueued, waits, processorNanos() - processorBegin);
  }

  private static long[] sorted(Stream<long[]> parts) {
    return parts.flatMapToLong(Arrays::stream).sorted().toArray();
  }

  /** Returns the CPU time of this process and its descendants. */
  private static long processorNanos() {
    return Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().descendants())
        .mapToLong(each -> each.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
        .sum();
  }

  private int done() throws IOException {
    int done = runs.count();
    for (WorkerProcess other : others) {
      done += other.count();
    }
    return done;
  }

  /** Enqueues tasks in a closed loop on each thread, and returns the sorted latencies. */
  private long[] enqueue(int threads, long end) throws InterruptedException, ExecutionException {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Callable<long[]>> loops = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        loops.add(() -> enqueueUntil(end));
      }
      List<long[]> latencies = new ArrayList<>();
      for (Future<long[]> loop : pool.invokeAll(loops)) {
        latencies.add(loop.get());
      }
      return sorted(latencies.stream());
    } finally {
      pool.shutdown();
    }
  }

  private long[] enqueueUntil(long end) throws Exception {
    LongStream.Builder latencies = LongStream.builder();
    long begin = System.nanoTime();
    while (begin - end < 0) {
      adapter.enqueue(ByteBuffer.allocate(BODY).putLong(begin).array());
      long now = System.nanoTime();
      latencies.add(now - begin);
      begin = now;
    }
    return latencies.build().toArray();
  }
}
