package io.kringle.sim.fleet;

import io.kringle.sim.RunContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Checks in a simulation that every call of the API completes, unless its process ends. */
final class OpenCalls {
  /** Longer than five loads of a cache with their timeouts, and a pause of the node. */
  private static final long MAX_NANOS = Duration.ofMinutes(3).toNanos();

  private final RunContext context;
  private final Queue<OpenCall> open = new ArrayDeque<>();

  private record OpenCall(
      Application node, String what, long beganNanos, CompletableFuture<?> end) {}

  OpenCalls(RunContext context) {
    this.context = context;
  }

  void add(Application node, String what, CompletableFuture<?> end) {
    open.add(new OpenCall(node, what, context.now(), end));
  }

  /** Describes the oldest open call, and fails the run if that call is too old. */
  Optional<String> check() {
    open.removeIf(call -> call.end().isDone() || !call.node().isRunning());
    OpenCall oldest = open.peek();
    if (oldest == null) {
      return Optional.empty();
    }
    String text = oldest.what() + " on " + oldest.node() + " does not complete";
    if (context.now() - oldest.beganNanos() > MAX_NANOS) {
      context.fail(text);
    }
    return Optional.of(text);
  }
}
