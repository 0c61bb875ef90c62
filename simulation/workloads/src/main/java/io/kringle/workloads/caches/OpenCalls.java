package io.kringle.workloads.caches;

import io.kringle.KringleException;
import io.kringle.sim.lifecycle.Application;
import io.kringle.sim.lifecycle.LifecycleContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Checks that every call completes, unless its process ends. */
final class OpenCalls {
  /** Longer than five loads with their timeouts and a pause of the node. */
  private static final long MAX_NANOS = Duration.ofMinutes(3).toNanos();

  private final LifecycleContext context;
  private final List<Call> open = new ArrayList<>();

  private record Call(Application node, String what, long beganNanos, CompletableFuture<?> end) {}

  OpenCalls(LifecycleContext context) {
    this.context = context;
  }

  <T> void follow(Application node, String what, CompletionStage<T> call, Consumer<T> next) {
    follow(node, what, call, next, failure -> {});
  }

  <T> void follow(
      Application node,
      String what,
      CompletionStage<T> call,
      Consumer<T> next,
      Consumer<KringleException> failed) {
    open.add(new Call(node, what, context.now(), call.toCompletableFuture()));
    context.onOutcome(call, next, failed);
  }

  /** Describes the oldest open call, and fails the run if that call is too old. */
  Optional<String> check() {
    open.removeIf(call -> call.end().isDone() || !call.node().isRunning());
    if (open.isEmpty()) {
      return Optional.empty();
    }
    Call oldest = open.get(0);
    String text = "%s in a cache on %s does not complete".formatted(oldest.what(), oldest.node());
    if (context.now() - oldest.beganNanos() > MAX_NANOS) {
      context.fail(text);
    }
    return Optional.of(text);
  }
}
