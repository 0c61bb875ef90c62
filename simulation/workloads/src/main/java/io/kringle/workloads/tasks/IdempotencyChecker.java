package io.kringle.workloads.tasks;

import static io.kringle.sim.Results.ifOk;

import io.kringle.calls.messages.ServiceResponse;
import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.sim.RunContext;
import io.kringle.sim.stack.StackNode;
import io.kringle.tasks.TaskPerformer.Run;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Sends each idempotent request to several simulated nodes, and checks that it is handled once. */
final class IdempotencyChecker {
  private static final IdempotencyStore.Memory MEMORY =
      new IdempotencyStore.Memory(Duration.ofHours(1), false, Duration.ofSeconds(10));
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_DURATION = Duration.ofMillis(300);
  private static final int KEYS = 3;

  /** The mean number of copies of a request. */
  private static final int TIMES = 3;

  private final RunContext context;
  private final Map<String, Integer> handled = new HashMap<>();
  private final Map<String, ServiceResponse> answers = new HashMap<>();
  private int calls;

  IdempotencyChecker(RunContext context) {
    this.context = context;
  }

  /** Sends the next request, or a late copy of an earlier one. */
  void call(StackNode node) {
    int number = Math.max(0, ++calls / TIMES - context.random().between(0, TIMES));
    call(node, "key " + number % KEYS, "call " + number, "call " + number);
  }

  /** Gives one task in ten a side effect, keyed by the task id, which must happen once. */
  void affect(StackNode node, Run run) {
    String task = run.body().toUtf8();
    // Only a node that serves calls deduplicates them, which a client does not.
    if (task.endsWith("0") && !node.ring().self().isClient()) {
      call(node, "effects", run.id(), "the effect of " + task);
    }
  }

  private void call(StackNode node, String key, String name, String request) {
    node.layer(IdempotencyStore.class)
        .once(
            key,
            name,
            MEMORY,
            given -> handle(node, request, given),
            ifOk(answer -> answered(request, answer)));
  }

  private void handle(StackNode node, String request, Consumer<Result<ServiceResponse>> given) {
    int times = handled.merge(request, 1, Integer::sum);
    if (times > 1) {
      context.fail(
          request + " was handled " + times + " times, although the service deduplicates requests");
    }
    node.after(
        context.random().between(SOONEST, MAX_DURATION),
        () ->
            given.accept(
                Result.ok(
                    new ServiceResponse(Bytes.utf8(request + ", " + times), errorCode(request)))));
  }

  /** One request in five ends with an expected error, which is replayed like a response. */
  private static String errorCode(String request) {
    return request.hashCode() % 5 == 0 ? "sold-out" : "";
  }

  private void answered(String request, ServiceResponse answer) {
    ServiceResponse before = answers.putIfAbsent(request, answer);
    if (before != null && !before.equals(answer)) {
      context.fail(
          request
              + " got two different responses, although the service deduplicates requests: "
              + before
              + " and "
              + answer);
    }
  }
}
