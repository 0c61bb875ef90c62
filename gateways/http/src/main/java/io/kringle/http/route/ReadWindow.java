package io.kringle.http.route;

import io.kringle.common.Window;
import io.kringle.common.access.Grant;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits how many HTTP requests that may read much data run at a time, so that only a few of their
 * results are in memory. The others wait in the order of their arrival. Thread-safe.
 */
public final class ReadWindow {
  private static final int MAX_REQUESTS = 2_000;
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  private final Optional<Duration> maxLength;
  private final SharedLimit requests =
      new SharedLimit(MAX_REQUESTS, "reads", "too many reads are waiting; retry later");

  /** Guarded by this, like the fields below. */
  private final Window window;

  /** The action that releases each running request, and when it has started, oldest first. */
  private final Map<Runnable, Long> running = new LinkedHashMap<>();

  private boolean isCheckDue;

  /** Creates a window for requests up to a total weight. A sole request may exceed it. */
  public ReadWindow(long capacity) {
    this(capacity, Optional.empty());
  }

  /**
   * Creates a window in which a request counts only for a while, so that requests for a part of the
   * ring that is down do not hold up the others.
   */
  ReadWindow(long capacity, Optional<Duration> maxLength) {
    this.window = new Window(capacity);
    this.maxLength = maxLength;
  }

  /**
   * Calls a handler once there is room for it. It counts until its result completes.
   *
   * @param thread runs the handler if it had to wait
   * @throws ProblemException 503 if too many requests are waiting, in all or of this caller
   */
  public CompletionStage<Response> run(
      Grant caller, long weight, Executor thread, Supplier<CompletionStage<Response>> handler) {
    Optional<String> denial = requests.take(caller, 1);
    if (denial.isPresent()) {
      throw new ProblemException(503, denial.get());
    }

    CompletableFuture<Runnable> admitted = submit(weight, thread);
    CompletionStage<Response> result =
        admitted.isDone()
            ? Responses.catching(handler)
            : admitted.thenComposeAsync(release -> handler.get(), thread);
    return result.whenComplete((response, failure) -> {
      requests.release(caller, 1);
      end(admitted.join());
    });
  }

  /** The result completes under the lock, so a handler that has waited runs asynchronously. */
  private synchronized CompletableFuture<Runnable> submit(long weight, Executor thread) {
    CompletableFuture<Runnable> admitted = new CompletableFuture<>();
    window.submit(
        weight,
        release -> {
          running.put(release, System.nanoTime());
          admitted.complete(release);
        });
    checkSoon(thread);
    return admitted;
  }

  private synchronized void end(Runnable release) {
    running.remove(release);
    release.run();
  }

  private void checkSoon(Executor thread) {
    if (window.hasWaiting() && maxLength.isPresent() && !isCheckDue) {
      isCheckDue = true;
      // The check queues behind the results that wait for a busy thread, and still take memory.
      SOON.execute(() -> thread.execute(() -> endOverdue(thread)));
    }
  }

  private synchronized void endOverdue(Executor thread) {
    isCheckDue = false;
    long cutoff = System.nanoTime() - maxLength.orElseThrow().toNanos();
    running.entrySet().stream()
        .takeWhile(each -> each.getValue() - cutoff <= 0)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::end);
    checkSoon(thread);
  }
}
