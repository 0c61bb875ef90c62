package io.kringle.bench.measure;

import io.kringle.KringleException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Generates open-loop load for a benchmark: requests on a fixed schedule, whether or not earlier
 * ones were answered. Latencies count from when a request was due.
 */
public final class OpenLoop {
  private static final Duration TICK = Duration.ofMillis(1);

  private static final String REFUSED = "refused";
  private static final String FAILED = "failed";

  private final long[] nanos;
  private final String[] answers;
  private final long took;

  private OpenLoop(long[] nanos, String[] answers, long took) {
    this.nanos = nanos;
    this.answers = answers;
    this.took = took;
  }

  /** Sends requests at a fixed rate, and waits for all responses. */
  public static OpenLoop run(
      int perSecond, Duration length, IntFunction<CompletionStage<String>> request)
      throws InterruptedException {
    int count = (int) (perSecond * length.toMillis() / 1_000);
    long[] nanos = new long[count];
    String[] answers = new String[count];
    CountDownLatch open = new CountDownLatch(count);
    long begin = System.nanoTime();
    Pacer.Sender sender =
        (number, due) ->
            request
                .apply(number)
                .whenComplete(
                    (answer, failure) -> {
                      nanos[number] = System.nanoTime() - due;
                      answers[number] = failure == null ? answer : kind(failure);
                      open.countDown();
                    });
    new Pacer().run(perSecond, count, TICK, sender);
    open.await();
    return new OpenLoop(nanos, answers, System.nanoTime() - begin);
  }

  private static String kind(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof KringleException known
            && known.kind() == KringleException.Kind.OVERLOADED
        ? REFUSED
        : FAILED;
  }

  /** Returns the successful requests per second. */
  public double goodput() {
    return accepted().count() * 1e9 / took;
  }

  public Summary accepted() {
    return matching(answer -> !answer.equals(REFUSED) && !answer.equals(FAILED));
  }

  public Summary refused() {
    return matching(REFUSED::equals);
  }

  public Summary failed() {
    return matching(FAILED::equals);
  }

  public Summary matching(Predicate<String> answer) {
    long[] sorted =
        IntStream.range(0, nanos.length)
            .filter(number -> answer.test(answers[number]))
            .mapToLong(number -> nanos[number])
            .sorted()
            .toArray();
    return new Summary(
        sorted.length, Percentiles.millis(sorted, 50), Percentiles.millis(sorted, 99));
  }

  /** The number of measured requests, and their latencies. */
  public record Summary(int count, double medianMillis, double p99Millis) {}
}
