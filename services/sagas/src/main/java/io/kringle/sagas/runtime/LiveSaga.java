package io.kringle.sagas.runtime;

import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleSaga;
import io.kringle.KringleSagas;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.replication.service.ServiceClient;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaLimits;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.protocol.OutcomeWaits;
import io.kringle.sagas.protocol.SagaClient;
import io.kringle.sagas.protocol.Sagas;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Implements {@link KringleSaga}: validates each call, and passes it to the event loop. */
record LiveSaga<T>(
    CallQueue calls,
    String name,
    PayloadType<T> type,
    Supplier<Optional<LiveDefinition.Registered>> definition)
    implements KringleSaga<T> {

  @Override
  public KringleFuture<Boolean> start(String id, T input, Headers headers) {
    Objects.requireNonNull(headers, "the headers are null");
    Objects.requireNonNull(id, "the id is null");
    Objects.requireNonNull(input, "the input is null");
    return calls.validating(() -> {
      Bytes bytes = Bytes.of(type.write(input));
      if (bytes.size() > KringleSagas.MAX_INPUT_BYTES) {
        return calls.failed(
            new KringleException(
                KringleException.Kind.TOO_LARGE,
                "the input has "
                    + bytes.size()
                    + " bytes; the maximum is "
                    + KringleSagas.MAX_INPUT_BYTES));
      }
      Optional<LiveDefinition.Registered> local = definition.get();
      local.ifPresent(defined -> LiveAction.read("the input", defined.input(), bytes));
      List<PlannedStep> plan = local.map(LiveDefinition.Registered::plan).orElse(List.of());
      PayloadType<?> reader =
          local.<PayloadType<?>>map(LiveDefinition.Registered::input).orElse(type);
      return send(id, bytes, headers, plan)
          .onLoop()
          .exceptionallyCompose(failure -> unlessRepeated(failure, id, reader, bytes));
    });
  }

  private KringleFuture<Boolean> send(
      String id, Bytes input, Headers headers, List<PlannedStep> plan) {
    SagaLimits.checkName("id", id);
    ApiOperation operation = ApiOperation.send("saga_start", name);
    return calls
        .tracing()
        .send(
            operation,
            headers,
            traced -> {
              Bytes stored = Envelope.seal(traced, input);
              return ask(operation, (client, done) -> client.start(name, id, stored, plan, done));
            });
  }

  /**
   * Accepts a refused start whose input equals the stored one, and names the reuse of its id
   * otherwise. The leader compares bytes, but the order of a map or set differs between processes.
   */
  private CompletionStage<Boolean> unlessRepeated(
      Throwable failure, String id, PayloadType<?> reader, Bytes input) {
    CompletionStage<Boolean> failed = CompletableFuture.failedFuture(failure);
    if (ApiFailures.of(failure).kind() != KringleException.Kind.REFUSED) {
      return failed;
    }
    return calls.composeOffLoop(
        find(id),
        found ->
            found
                .flatMap(SagaStatus::input)
                .<CompletionStage<Boolean>>map(stored ->
                    areEqual(reader, stored, input.array())
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(reused(id)))
                .orElse(failed));
  }

  private KringleException reused(String id) {
    return new KringleException(
        KringleException.Kind.INVALID,
        "saga '%s' with id '%s' was started with a different input: %s"
            .formatted(name, id, RequestKey.REUSED));
  }

  /** Also requires the same bytes in some order, because {@code equals} may ignore fields. */
  private static <V> boolean areEqual(PayloadType<V> reader, byte[] one, byte[] other) {
    try {
      V first = reader.read(one);
      V second = reader.read(other);
      return first.equals(second)
          && Arrays.equals(sorted(reader.write(first)), sorted(reader.write(second)));
    } catch (MalformedEntityException unreadable) {
      return false;
    }
  }

  private static byte[] sorted(byte[] bytes) {
    byte[] copy = bytes.clone();
    Arrays.sort(copy);
    return copy;
  }

  @Override
  public KringleFuture<Optional<SagaStatus>> find(String id) {
    return CallQueue.harmless(ask(id, (client, done) -> client.find(name, id, done)));
  }

  @Override
  public KringleFuture<SagaStatus> outcome(String id, Duration timeout) {
    return calls.validating(() -> {
      Duration checked = TaskOptions.DEFAULT.timeout(timeout).timeout();
      SagaLimits.checkName("id", id);
      SagaLimits.checkName("name", name);
      return await(new SagaMessage.AwaitSaga(name, id), checked);
    });
  }

  /** Not timed: a wait that runs out is no failure of the ring. */
  private KringleFuture<SagaStatus> await(SagaMessage.AwaitSaga saga, Duration timeout) {
    long begun = calls.nanos();
    int maxWaits = Math.max(1, calls.limit() / 2);
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    KringleFuture<SagaStatus> outcome =
        calls.ask(
            Lane.of("saga_outcome", timeout),
            (stack, done) -> {
              OutcomeWaits waits = stack.layer(Sagas.class).waits();
              Duration left = calls.timeLeft(begun, timeout);
              Runnable cancel =
                  waits.start(saga, timeout, left, maxWaits, () -> CallWindows.leave(done), done);
              var _ = cancelled.thenRun(() -> calls.enter(stack, cancel));
            });
    calls.whenCancelled(outcome, () -> cancelled.complete(null));
    return CallQueue.harmless(outcome);
  }

  @Override
  public KringleFuture<List<SagaStatus>> list(Set<SagaState> states, String after, int limit) {
    return CallQueue.harmless(
        calls.validating(() -> {
          if (!after.isEmpty()) {
            SagaLimits.checkName("id", after);
          }
          SagaMessage.ListSagas request =
              new SagaMessage.ListSagas(name, states.stream().sorted().toList(), after, limit);
          return ask(manage(""), (client, done) -> client.list(request, done));
        }));
  }

  @Override
  public KringleFuture<Map<SagaState, Integer>> counts() {
    return CallQueue.harmless(
        calls.validating(() -> ask(manage(""), (client, done) -> client.counts(name, done))));
  }

  @Override
  public KringleFuture<Boolean> retry(String id) {
    return ask(id, (client, done) -> client.resolve(name, id, false, done));
  }

  @Override
  public KringleFuture<Boolean> skip(String id) {
    return ask(id, (client, done) -> client.resolve(name, id, true, done));
  }

  private <R> KringleFuture<R> ask(String id, BiConsumer<SagaClient, Consumer<Result<R>>> request) {
    return calls.validating(() -> {
      SagaLimits.checkName("id", id);
      return ask(manage(id), request);
    });
  }

  private <R> KringleFuture<R> ask(
      ApiOperation operation, BiConsumer<SagaClient, Consumer<Result<R>>> request) {
    SagaLimits.checkName("name", name);
    return calls.ask(
        operation,
        Lane.of(operation.name(), ServiceClient.TIMEOUT),
        ApiFailures::of,
        (stack, done) -> request.accept(stack.layer(Sagas.class).client(), done));
  }

  private ApiOperation manage(String id) {
    return ApiOperation.of("saga_manage", name, id);
  }
}
