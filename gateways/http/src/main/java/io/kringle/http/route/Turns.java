package io.kringle.http.route;

import io.kringle.common.access.Grant;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets small requests that may read much data take turns, in the order of their arrival, so that
 * only a few of their results are in memory at a time. Thread-safe.
 */
public final class Turns {
  private static final int MAX_REQUESTS = 2_000;
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  private record Turn(long weight, CompletableFuture<Void> begun) {}

  private final long capacity;
  private final Optional<Duration> maxLength;
  private final SharedLimit requests =
      new SharedLimit(MAX_REQUESTS, "reads", "too many reads are waiting; retry later");

  /** Guarded by this, like the fields below. */
  private final Deque<Turn> waiting = new ArrayDeque<>();

  /** The start of each running turn, oldest first. */
  private final Map<Turn, Long> running = new LinkedHashMap<>();

  private long runningWeight;
  private boolean isCheckDue;

  /** Creates turns for requests up to a total weight. A sole request may exceed it. */
  public Turns(long capacity) {
    this(capacity, Optional.empty());
  }

  /**
   * Creates turns that may end before their requests do, so that requests for a part of the ring
   * that is down do not hold up the others.
   */
  Turns(long capacity, Optional<Duration> maxLength) {
    this.capacity = capacity;
    this.maxLength = maxLength;
  }

  /**
   * Calls a handler in its turn, which lasts until its result completes.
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

    Turn turn = new Turn(weight, new CompletableFuture<>());
    advance(thread, () -> waiting.add(turn));
    CompletionStage<Response> result =
        turn.begun().isDone()
            ? Responses.catching(handler)
            : turn.begun().thenComposeAsync(begun -> handler.get(), thread);
    return result.whenComplete(
        (response, failure) -> {
          requests.release(caller, 1);
          advance(thread, () -> end(turn));
        });
  }

  /** Makes a change under the lock, and then begins the turns that are due. */
  private void advance(Executor thread, Runnable change) {
    List<Turn> due = new ArrayList<>();
    synchronized (this) {
      change.run();
      while (!waiting.isEmpty()
          && (running.isEmpty() || runningWeight + waiting.element().weight() <= capacity)) {
        Turn next = waiting.remove();
        running.put(next, System.nanoTime());
        runningWeight += next.weight();
        due.add(next);
      }
      if (!waiting.isEmpty() && maxLength.isPresent() && !isCheckDue) {
        isCheckDue = true;
        // The check queues behind the results that wait for a busy thread, and still take memory.
        SOON.execute(() -> thread.execute(() -> advance(thread, this::endOverdue)));
      }
    }
    due.forEach(turn -> turn.begun().complete(null));
  }

  private void end(Turn turn) {
    if (running.remove(turn) != null) {
      runningWeight -= turn.weight();
    }
  }

  private void endOverdue() {
    isCheckDue = false;
    long cutoff = System.nanoTime() - maxLength.orElseThrow().toNanos();
    running.entrySet().stream()
        .takeWhile(each -> each.getValue() - cutoff <= 0)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::end);
  }
}
