package io.kringle.bench;

import io.kringle.KringleException;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Generates open-loop load: requests on a fixed schedule, whether or not earlier ones were
 * answered. Latencies count from when a request was due.
 */
final class OpenLoop {
  private static final Duration BEAT = Duration.ofMillis(1);

  /** What came of a request that was refused for want of room, and of one that failed otherwise. */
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

  /** Sends so many requests a second for that long, and waits for all answers. */
  static OpenLoop run(int perSecond, Duration length, IntFunction<CompletionStage<String>> request)
      throws InterruptedException {
    int count = (int) (perSecond * length.toMillis() / 1_000);
    long[] nanos = new long[count];
    String[] answers = new String[count];
    CountDownLatch open = new CountDownLatch(count);
    long begin = System.nanoTime();
    int next = 0;
    while (next < count) {
      long due = begin + next * 1_000_000_000L / perSecond;
      if (due > System.nanoTime()) {
        Pause.of(BEAT);
      } else {
        int number = next++;
        request
            .apply(number)
            .whenComplete(
                (answer, failure) -> {
                  nanos[number] = System.nanoTime() - due;
                  answers[number] = failure == null ? answer : kind(failure);
                  open.countDown();
                });
      }
    }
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

  /** Requests that were handled, in a second. */
  double goodput() {
    return accepted().count() * 1e9 / took;
  }

  /** Those that were handled. */
  Some accepted() {
    return some(answer -> !answer.equals(REFUSED) && !answer.equals(FAILED));
  }

  /** Those that were refused for want of room. */
  Some refused() {
    return some(REFUSED::equals);
  }

  /** Those that failed otherwise. */
  Some failed() {
    return some(FAILED::equals);
  }

  /** Those with such answers. */
  Some some(Predicate<String> answer) {
    long[] sorted =
        IntStream.range(0, nanos.length)
            .filter(number -> answer.test(answers[number]))
            .mapToLong(number -> nanos[number])
            .sorted()
            .toArray();
    return new Some(sorted.length, Percentiles.millis(sorted, 50), Percentiles.millis(sorted, 99));
  }

  /** Some of the requests. */
  record Some(int count, double medianMillis, double p99Millis) {}
}
