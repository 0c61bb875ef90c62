package io.kringle.sagas.runtime;

import io.kringle.KringleQueue;
import io.kringle.RetryPolicy;
import io.kringle.SagaContext;
import io.kringle.SagaDefinition;
import io.kringle.TaskContext;
import io.kringle.TaskOptions;
import io.kringle.TaskWorker;
import io.kringle.common.Ranges;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaLimits;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.sagas.protocol.ActionInput;
import io.kringle.sagas.protocol.Sagas;
import io.kringle.tasks.runtime.WorkerRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Implements {@link SagaDefinition}: collects the handlers, and starts a worker for each. */
final class LiveDefinition<T> implements SagaDefinition<T> {
  private final String saga;
  private final PayloadType<T> input;
  private final PayloadTypes types;
  private final WorkerRuntime workers;
  private final CallQueue calls;
  private final Map<String, Registered> registry;

  /** In order of declaration, so a compensation follows its step. */
  private final List<Declared> declared = new ArrayList<>();

  /** A definition of this node, as far as starting a saga needs it. */
  record Registered(List<PlannedStep> plan, PayloadType<?> input) {}

  /** The handler of a step or a compensation, and its options. */
  private final class Declared {
    private final String step;
    private final boolean compensates;
    private final BiFunction<T, LiveAction, Optional<?>> handler;
    private TaskOptions options = TaskOptions.DEFAULT;
    private int concurrency = KringleQueue.DEFAULT_CONCURRENCY;

    Declared(String step, boolean compensates, BiFunction<T, LiveAction, Optional<?>> handler) {
      this.step = step;
      this.compensates = compensates;
      this.handler = handler;
    }

    TaskWorker work() {
      String queue =
          compensates ? SagaQueues.compensation(saga, step) : SagaQueues.step(saga, step);
      return workers.start(
          queue,
          concurrency,
          List.of(),
          (stack, slots, performer) -> stack.layer(Sagas.class).work(queue, slots, performer),
          this::run);
    }

    private CompletionStage<Optional<?>> run(byte[] body, TaskContext task) {
      ActionInput received = ActionInput.decode(body);
      T value = LiveAction.read("the input", input, received.input());
      return CompletableFuture.completedFuture(
          handler.apply(value, new LiveAction(received, step, compensates, task, types)));
    }
  }

  LiveDefinition(
      String saga,
      PayloadType<T> input,
      PayloadTypes types,
      WorkerRuntime workers,
      CallQueue calls,
      Map<String, Registered> registry) {
    this.calls = calls;
    this.saga = saga;
    this.input = input;
    this.types = types;
    this.workers = workers;
    this.registry = registry;
  }

  @Override
  public SagaDefinition<T> step(String name, BiConsumer<T, SagaContext> handler) {
    return add(new Declared(name, false, withoutResult(handler)));
  }

  @Override
  public SagaDefinition<T> stepWithResult(String name, BiFunction<T, SagaContext, ?> handler) {
    Objects.requireNonNull(handler, "the handler is null");
    return add(
        new Declared(
            name,
            false,
            (value, action) -> Optional.of(action.write(handler.apply(value, action)))));
  }

  @Override
  public SagaDefinition<T> compensate(BiConsumer<T, SagaContext> handler) {
    if (last().compensates) {
      throw new IllegalStateException("step '" + last().step + "' already has a compensation");
    }
    return add(new Declared(last().step, true, withoutResult(handler)));
  }

  private BiFunction<T, LiveAction, Optional<?>> withoutResult(BiConsumer<T, SagaContext> handler) {
    Objects.requireNonNull(handler, "the handler is null");
    return (value, action) -> {
      handler.accept(value, action);
      return Optional.empty();
    };
  }

  private SagaDefinition<T> add(Declared handler) {
    // Rejects a bad name here, where the stack trace shows which.
    plan(Stream.concat(declared.stream(), Stream.of(handler)).toList());
    declared.add(handler);
    return this;
  }

  private Declared last() {
    if (declared.isEmpty()) {
      throw new IllegalStateException("saga '" + saga + "' has no step yet; declare one first");
    }
    return declared.getLast();
  }

  @Override
  public SagaDefinition<T> maxAttempts(int attempts) {
    last().options = last().options.maxAttempts(attempts);
    return this;
  }

  @Override
  public SagaDefinition<T> timeout(Duration timeout) {
    last().options = last().options.timeout(timeout);
    return this;
  }

  @Override
  public SagaDefinition<T> retryPolicy(RetryPolicy policy) {
    last().options = last().options.retryPolicy(policy);
    return this;
  }

  @Override
  public SagaDefinition<T> concurrency(int concurrency) {
    Ranges.atLeast("concurrency", 1, concurrency);
    last().concurrency = concurrency;
    return this;
  }

  private List<PlannedStep> plan(List<Declared> handlers) {
    List<PlannedStep> plan = new ArrayList<>();
    for (int i = 0; i < handlers.size(); i++) {
      Declared step = handlers.get(i);
      if (!step.compensates) {
        Optional<TaskOptions> compensation =
            handlers.stream()
                .skip(i + 1L)
                .findFirst()
                .filter(next -> next.compensates)
                .map(next -> next.options);
        plan.add(PlannedStep.of(step.step, step.options, compensation));
      }
    }
    return SagaLimits.checkPlan(plan);
  }

  @Override
  public TaskWorker register() {
    last();
    Registered definition = new Registered(plan(declared), input);
    if (registry.putIfAbsent(saga, definition) != null) {
      throw new IllegalStateException(
          "this node already defines saga '" + saga + "'; close that registration first");
    }
    List<TaskWorker> started = new ArrayList<>(declared.stream().map(Declared::work).toList());
    // The protocol supplies the plan by itself, so this worker's handler is never called.
    started.add(
        workers.start(
            SagaQueues.plan(saga),
            1,
            List.of(),
            (stack, slots, performer) ->
                stack.layer(Sagas.class).plan(saga, definition.plan(), performer::denied),
            (body, task) -> CompletableFuture.completedFuture(Optional.empty())));
    return new DefinitionWorker(calls, started, () -> registry.remove(saga)).watch();
  }
}
