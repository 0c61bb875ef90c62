package io.kringle.bench.measure;

import io.kringle.KringleFuture;
import io.kringle.common.io.DaemonThreads;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The load driver of all benchmarks. Each static method generates one round of load, and returns
 * after its last response. Responses may arrive on any thread; those of Kringle are taken through
 * {@link KringleFuture#onLoop}.
 */
public final class Load {
  /** The line with which the output of a benchmark says where the callbacks of the load run. */
  public static final String CALLBACKS =
      "callbacks: onLoop(), which saves the thread switch of Kringle's default";

  /** Bytes of a request or a value. */
  public static final int PAYLOAD = 100;

  /** The number of operations in flight that saturates a system. */
  public static final int SATURATING = 64;

  /** Gives each task a thread, for operations that may block. */
  public static final Executor THREADS = Executors.newCachedThreadPool(DaemonThreads.named("load"));

  private static final byte[] ZEROS = new byte[PAYLOAD];
  private static final Duration TICK = Duration.ofMillis(1);
  private static final Duration POLL_INTERVAL = Duration.ofNanos(200_000);
  private static final Duration MAX_SILENCE = Duration.ofSeconds(30);

  /** The publisher's maximum lead over the slowest subscriber, in messages. */
  private static final int WINDOW = 1_000;

  private final Histogram latencies = Measured.histogram();
  private final Histogram failed = Measured.histogram();
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
  private final AtomicInteger issued = new AtomicInteger();
  private final Semaphore finished = new Semaphore(0);
  private final long processorBegin = ProcessorTime.nanos();
  private final long begin = System.nanoTime();

  private Load() {}

  /** The activity for whose duration an open loop runs. */
  public interface Phase {
    void run() throws IOException, InterruptedException;
  }

  public static byte[] payload() {
    return ZEROS;
  }

  /** Returns a payload that starts with the current {@link System#nanoTime}. */
  public static byte[] stamped() {
    return ByteBuffer.allocate(PAYLOAD).putLong(System.nanoTime()).array();
  }

  /**
   * Keeps a number of operations in flight for a time.
   *
   * @param starter starts the first operations; each later one starts where its predecessor ended
   */
  public static Measured closedLoop(
      int inFlight, Duration length, Executor starter, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    Load load = new Load();
    long end = load.begin + length.toNanos();
    return load.loop(inFlight, starter, any -> System.nanoTime() < end, any -> operation.get());
  }

  /** Runs an operation for each number below {@code count}, and throws if one fails. */
  public static void preload(int count, IntFunction<CompletionStage<?>> operation)
      throws InterruptedException {
    preload(SATURATING, count, operation);
  }

  /** Does the same with a given number of operations in flight, and measures them. */
  public static Measured preload(int inFlight, int count, IntFunction<CompletionStage<?>> operation)
      throws InterruptedException {
    Load load = new Load();
    IntPredicate isDue = number -> number < count && load.firstFailure.get() == null;
    return load.loop(inFlight, THREADS, isDue, operation).requireSuccess();
  }

  private Measured loop(
      int inFlight, Executor starter, IntPredicate isDue, IntFunction<CompletionStage<?>> operation)
      throws InterruptedException {
    for (int i = 0; i < inFlight; i++) {
      starter.execute(() -> repeat(isDue, operation));
    }
    return await(inFlight);
  }

  /** Returns a view of a result whose callbacks run on the thread that completes it. */
  public static <T> CompletionStage<T> onLoop(CompletionStage<T> result) {
    return result instanceof KringleFuture<T> future ? future.onLoop() : result;
  }

  private void repeat(IntPredicate isDue, IntFunction<CompletionStage<?>> operation) {
    for (int next = issued.getAndIncrement(); isDue.test(next); next = issued.getAndIncrement()) {
      long sent = System.nanoTime();
      try {
        CompletableFuture<?> result = onLoop(operation.apply(next)).toCompletableFuture();
        if (!result.isDone()) {
          var _ =
              result.whenComplete((value, failure) -> {
                record(sent, failure);
                repeat(isDue, operation);
              });
          return;
        }
        // A callback on a completed future would recurse without bound.
        result.join();
        record(sent, null);
      } catch (RuntimeException failure) {
        record(sent, failure);
      }
    }
    finished.release();
  }

  /**
   * Starts operations on a fixed schedule while a phase runs on the calling thread, whether or not
   * earlier ones have completed. Latencies count from when an operation was due.
   */
  public static Measured openLoop(
      int perSecond, IntFunction<CompletionStage<?>> operation, Phase phase)
      throws IOException, InterruptedException {
    Load load = new Load();
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Integer> sent =
        CompletableFuture.supplyAsync(() -> load.pace(perSecond, operation, isOver), THREADS);
    try {
      phase.run();
    } finally {
      isOver.set(true);
    }
    return load.await(sent.join());
  }

  /** Runs an open loop for a time. */
  public static Measured openLoop(
      int perSecond, IntFunction<CompletionStage<?>> operation, Duration length)
      throws IOException, InterruptedException {
    return openLoop(perSecond, operation, () -> Pause.of(length));
  }

  /** Waits on a thread that nothing is expected to interrupt. */
  public static void pause(Duration length) {
    try {
      Pause.of(length);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the load was interrupted", interrupt);
    }
  }

  private int pace(int perSecond, IntFunction<CompletionStage<?>> operation, AtomicBoolean isOver) {
    int sent = 0;
    while (!isOver.get()) {
      long due = begin + sent * 1_000_000_000L / perSecond;
      if (due > System.nanoTime()) {
        pause(TICK);
      } else {
        onLoop(operation.apply(sent++))
            .whenComplete((value, failure) -> {
              record(due, failure);
              finished.release();
            });
      }
    }
    return sent;
  }

  /**
   * Publishes at an interval, or as fast as the subscribers receive if that is zero. A message
   * counts when it is delivered, since not every system acknowledges messages.
   *
   * @param delivered returns the number of this round's messages that every subscriber has
   * @return a result without latencies, which only the subscribers know
   */
  public static Measured publish(
      Duration interval, Duration length, Runnable publish, LongSupplier delivered) {
    Load load = new Load();
    long end = load.begin + length.toNanos();
    long published = 0;
    long allowed = 0;
    for (long now = load.begin; now < end; now = System.nanoTime()) {
      if (published < allowed && now >= load.begin + published * interval.toNanos()) {
        publish.run();
        published++;
      } else {
        pause(POLL_INTERVAL);
        allowed = delivered.getAsLong() + WINDOW;
      }
    }
    while (delivered.getAsLong() < published && System.nanoTime() < end + MAX_SILENCE.toNanos()) {
      pause(POLL_INTERVAL);
    }
    long lost = Math.max(0, published - delivered.getAsLong());
    if (lost > 0) {
      load.failed.recordValueWithCount(MAX_SILENCE.toNanos(), lost);
      load.firstFailure.set(new IllegalStateException(lost + " messages were not delivered"));
    }
    return load.result(published - lost);
  }

  private void record(long sent, @Nullable Throwable failure) {
    (failure == null ? latencies : failed).recordValue(System.nanoTime() - sent);
    if (failure != null) {
      firstFailure.compareAndSet(null, failure);
    }
  }

  /** Waits until a number of loops or operations have finished, as long as responses arrive. */
  private Measured await(int count) throws InterruptedException {
    long seen = 0;
    while (!finished.tryAcquire(count, MAX_SILENCE.toNanos(), TimeUnit.NANOSECONDS)) {
      long responses = latencies.getTotalCount() + failed.getTotalCount();
      if (responses == seen) {
        throw new IllegalStateException(
            "no operation completed within " + MAX_SILENCE.toSeconds() + " s");
      }
      seen = responses;
    }
    return result(latencies.getTotalCount());
  }

  private Measured result(long count) {
    long nanos = System.nanoTime() - begin;
    long processorNanos = ProcessorTime.nanos() - processorBegin;
    return new Measured(
        count, nanos, processorNanos, latencies, failed, Optional.ofNullable(firstFailure.get()));
  }
}
