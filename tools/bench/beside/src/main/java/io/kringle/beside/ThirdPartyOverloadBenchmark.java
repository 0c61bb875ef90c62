package io.kringle.beside;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures Hazelcast's executor and Akka's mailboxes at twice their capacity, with default and with
 * bounded queues. Requests follow a fixed schedule, and latencies count from the due time.
 */
public final class ThirdPartyOverloadBenchmark {
  private static final Duration LENGTH = Duration.ofSeconds(10);
  private static final long CAPACITY =
      BusyService.CONCURRENCY * 1_000L / BusyService.TAKES.toMillis();

  /** The queue capacity of a Kringle service. */
  private static final int MAX_WAITING = 64;

  private enum End {
    ANSWERED,
    REFUSED,
    TIMED_OUT
  }

  private record Ended(End end, double millis) {}

  private ThirdPartyOverloadBenchmark() {}

  /** Runs the benchmark. */
  public static void main(String[] none) {
    for (OptionalInt bound : List.of(OptionalInt.empty(), OptionalInt.of(MAX_WAITING))) {
      measure("hazelcast-executor", bound, new HazelcastExecutor(bound));
      measure("akka-mailbox", bound, new AkkaMailbox(bound));
    }
  }

  private static void measure(String what, OptionalInt bound, BusyService service) {
    try (service) {
      offer(service, CAPACITY / 2);
      List<Ended> all = offer(service, 2 * CAPACITY);
      double[] answered = millis(all, End.ANSWERED);
      double[] refused = millis(all, End.REFUSED);
      System.out.printf(
          Locale.ROOT,
          "result what=%s bounded=%b offered=%d goodput=%d p99-ms=%.1f refused=%d"
              + " refused-p99-ms=%.2f timed-out=%d%n",
          what,
          bound.isPresent(),
          2 * CAPACITY,
          answered.length / LENGTH.toSeconds(),
          p99(answered),
          refused.length,
          p99(refused),
          millis(all, End.TIMED_OUT).length);
    }
  }

  private static List<Ended> offer(BusyService service, long perSecond) {
    List<CompletableFuture<Ended>> calls = new ArrayList<>();
    long begin = System.nanoTime();
    while (calls.size() < perSecond * LENGTH.toSeconds()) {
      long due = begin + calls.size() * 1_000_000_000L / perSecond;
      long early = due - System.nanoTime();
      if (early > 0) {
        LockSupport.parkNanos(early);
      } else {
        calls.add(
            service
                .call()
                .toCompletableFuture()
                .orTimeout(BusyService.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle(
                    (answer, failure) -> new Ended(end(failure), (System.nanoTime() - due) / 1e6)));
      }
    }
    return calls.stream().map(CompletableFuture::join).toList();
  }

  private static End end(Throwable failure) {
    if (failure == null) {
      return End.ANSWERED;
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof RejectedExecutionException) {
        return End.REFUSED;
      } else if (cause instanceof TimeoutException) {
        return End.TIMED_OUT;
      }
    }
    throw new CompletionException(failure);
  }

  private static double[] millis(List<Ended> all, End end) {
    return all.stream()
        .filter(each -> each.end() == end)
        .mapToDouble(Ended::millis)
        .sorted()
        .toArray();
  }

  private static double p99(double[] sorted) {
    return sorted.length == 0 ? Double.NaN : sorted[sorted.length * 99 / 100];
  }
}
