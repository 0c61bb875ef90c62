package io.kringle.beside.compare;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** Generates one round of load, and records its rate and latencies. */
final class LoadGenerator {
  static final int VALUE_BYTES = 100;
  static final int IN_FLIGHT = 64;

  /** The publisher's maximum lead over the slowest subscriber, in messages. */
  private static final int WINDOW = 1_000;

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  private static final ExecutorService THREADS = Executors.newFixedThreadPool(IN_FLIGHT);

  /** The outcome of a round. Latencies are in nanoseconds, and omit failed operations. */
  record Round(double rate, Histogram latencies, long failures) {}

  private final Histogram latencies = new AtomicHistogram(TimeUnit.MINUTES.toNanos(10), 2);
  private final AtomicLong failures = new AtomicLong();
  private final long start = System.nanoTime();
  private final long end;

  LoadGenerator(Duration length) {
    end = start + length.toNanos();
  }

  /** Runs a blocking action for each number below {@code count}, to load records. */
  static void inParallel(int count, IntConsumer action) {
    IntStream.range(0, count)
        .mapToObj(i -> CompletableFuture.runAsync(() -> action.accept(i), THREADS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Keeps a number of operations in flight. Each starts on its own thread, and so may block. */
  Round closedLoop(int inFlight, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    CountDownLatch finished = new CountDownLatch(inFlight);
    for (int i = 0; i < inFlight; i++) {
      THREADS.execute(() -> repeat(operation, finished));
    }
    if (!finished.await(end - start + DRAIN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new IllegalStateException(finished.getCount() + " operations did not complete");
    }
    return round(latencies.getTotalCount());
  }

  private void repeat(Supplier<CompletionStage<?>> operation, CountDownLatch finished) {
    for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
      long sent = now;
      try {
        CompletableFuture<?> result = operation.get().toCompletableFuture();
        if (!result.isDone()) {
          result.whenComplete(
              (value, failure) -> {
                record(sent, failure);
                repeat(operation, finished);
              });
          return;
        }
        result.join();
        record(sent, null);
      } catch (RuntimeException failure) {
        record(sent, failure);
      }
    }
    finished.countDown();
  }

  private void record(long sent, Throwable failure) {
    if (failure == null) {
      latencies.recordValue(System.nanoTime() - sent);
    } else if (failures.getAndIncrement() == 0) {
      System.err.println("an operation failed: " + failure);
    }
  }

  /**
   * Publishes with the given interval, or as fast as all subscribers receive if that is zero. A
   * message counts when every subscriber has it, since not every system acknowledges messages.
   */
  Round publish(Cluster cluster, List<Deliveries> subscribers, Duration interval) {
    long[] before = subscribers.stream().mapToLong(Deliveries::count).toArray();
    LongSupplier delivered =
        () ->
            IntStream.range(0, before.length)
                .mapToLong(i -> subscribers.get(i).count() - before[i])
                .min()
                .orElseThrow();
    long published = 0;
    long allowed = 0;
    for (long now = start; now < end; now = System.nanoTime()) {
      if (published < allowed && now >= start + published * interval.toNanos()) {
        cluster.publish(ByteBuffer.allocate(VALUE_BYTES).putLong(now).array());
        published++;
      } else {
        LockSupport.parkNanos(200_000);
        allowed = delivered.getAsLong() + WINDOW;
      }
    }
    while (delivered.getAsLong() < published && System.nanoTime() < end + DRAIN_TIMEOUT.toNanos()) {
      LockSupport.parkNanos(200_000);
    }
    failures.set(Math.max(0, published - delivered.getAsLong()));
    Round round = round(published - failures.get());
    for (int i = 0; i < before.length; i++) {
      subscribers.get(i).addLatencies(before[i], latencies);
    }
    return round;
  }

  private Round round(long completed) {
    return new Round(completed * 1e9 / (System.nanoTime() - start), latencies, failures.get());
  }
}
