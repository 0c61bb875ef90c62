package io.kringle.sagas.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleSaga;
import io.kringle.KringleSagas;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.TaskOptions;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaLimits;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.protocol.SagaClient;
import io.kringle.sagas.protocol.Sagas;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Implements {@link KringleSaga}: validates each call, and passes it to the sagas layer. */
record LiveSaga<T>(
    CallQueue calls,
    String name,
    PayloadType<T> type,
    Supplier<Optional<LiveDefinition.Registered>> definition)
    implements KringleSaga<T> {

  @Override
  public KringleFuture<Boolean> start(String id, T input) {
    Objects.requireNonNull(id, "the id is null");
    Objects.requireNonNull(input, "the input is null");
    return calls.validating(
        () -> {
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
          return ask(id, (client, done) -> client.start(name, id, bytes, plan, done));
        });
  }

  @Override
  public KringleFuture<Optional<SagaStatus>> find(String id) {
    return ask(id, (client, done) -> client.find(name, id, done));
  }

  @Override
  public KringleFuture<SagaStatus> outcome(String id, Duration timeout) {
    return calls.validating(
        () -> {
          Duration checked = TaskOptions.DEFAULT.timeout(timeout).timeout();
          return ask(id, (client, done) -> client.outcome(name, id, checked, done));
        });
  }

  @Override
  public KringleFuture<List<SagaStatus>> list(Set<SagaState> states, String after, int limit) {
    return calls.validating(
        () -> {
          if (!after.isEmpty()) {
            SagaLimits.checkName("id", after);
          }
          SagaMessage.ListSagas request =
              new SagaMessage.ListSagas(states.stream().sorted().toList(), after, limit);
          return ask((client, done) -> client.list(name, request, done));
        });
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
    return calls.validating(
        () -> {
          SagaLimits.checkName("id", id);
          return ask(request);
        });
  }

  private <R> KringleFuture<R> ask(BiConsumer<SagaClient, Consumer<Result<R>>> request) {
    SagaLimits.checkName("name", name);
    return calls.ask((stack, done) -> request.accept(stack.layer(Sagas.class).client(), done));
  }
}
