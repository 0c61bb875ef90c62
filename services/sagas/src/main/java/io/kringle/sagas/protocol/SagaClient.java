package io.kringle.sagas.protocol;

import io.kringle.Headers;
import io.kringle.KringleSaga;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaAck;
import io.kringle.sagas.messages.SagaMessage.SagaView;
import io.kringle.sagas.messages.SagaRecord;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends this node's saga requests, such as a start or a status query, to the node that coordinates
 * the saga. The caller has validated the arguments; {@link KringleSaga} specifies the results. Each
 * callback runs once, in a later step.
 */
public record SagaClient(World world, ServiceClient client, Tasks tasks) {
  /** Sagas, one collection per name. */
  public static final CollectionKind KIND = new CollectionKind(10);

  static Id collection(String name) {
    return KIND.collection("saga/" + name);
  }

  <R extends Message> void request(
      String name, LeaderRequest<R> request, Consumer<Result<R>> done) {
    client.call(collection(name), request, done);
  }

  /** Sends the outcome of an action until a leader has committed it. */
  void report(String name, LeaderRequest<SagaAck> outcome, Consumer<Result<SagaAck>> done) {
    client.deliver(collection(name), outcome, done);
  }

  private void change(String name, LeaderRequest<SagaAck> request, Consumer<Result<Boolean>> done) {
    request(name, request, result -> done.accept(result.map(SagaAck::isApplied)));
  }

  /** Starts a saga; {@code plan} is empty if this node does not define it. */
  public void start(
      String name, String id, Bytes input, List<PlannedStep> plan, Consumer<Result<Boolean>> done) {
    change(name, new SagaMessage.StartSaga(name, id, world.random().nextLong(), input, plan), done);
  }

  /** Reads a saga, and passes it on; if it is unknown, completes with {@code none}. */
  private <T> void read(
      String name, String id, T none, Consumer<Result<T>> done, Consumer<SagaView> next) {
    request(
        name,
        new SagaMessage.FindSaga(name, id),
        result ->
            result.proceed(
                done,
                page ->
                    page.sagas().stream()
                        .findFirst()
                        .ifPresentOrElse(next, () -> done.accept(Result.ok(none)))));
  }

  public void find(String name, String id, Consumer<Result<Optional<SagaStatus>>> done) {
    read(
        name,
        id,
        Optional.empty(),
        done,
        view -> explain(view, status -> done.accept(Result.ok(Optional.of(status)))));
  }

  /** Asks the task of an active saga where it runs or why it waits. */
  private void explain(SagaView view, Consumer<SagaStatus> explained) {
    Consumer<String> done = reason -> explained.accept(status(view, reason));
    SagaRecord saga = view.saga();
    if (view.task().isEmpty()) {
      done.accept(
          saga.state().isActive()
              ? "the task for the saga's next action is being enqueued"
              : saga.progress().error());
      return;
    }
    tasks.find(
        saga.queue(),
        view.task(),
        result ->
            done.accept(
                result.fold(
                    task -> task.map(found -> reason(saga, found)).orElse(""),
                    failure -> "its task queue is unavailable: " + failure.message())));
  }

  private static String reason(SagaRecord saga, TaskStatus task) {
    String action =
        saga.plan().isEmpty()
            ? "saga '" + saga.name() + "'"
            : (saga.state() == SagaState.RUNNING ? "" : "the compensation of ")
                + "step '"
                + saga.step().name()
                + "'";
    String reason =
        task.reason().replace(TaskMessage.NO_WORKERS, "waiting for a node that defines " + action);
    return saga.plan().isEmpty() || reason.isEmpty()
        ? reason
        : reason + " (" + task.attempt() + " of " + task.maxAttempts() + " attempts started)";
  }

  public void list(SagaMessage.ListSagas request, Consumer<Result<List<SagaStatus>>> done) {
    request(
        request.name(),
        request,
        result -> result.proceed(done, page -> explainAll(page.sagas(), done)));
  }

  private void explainAll(List<SagaView> page, Consumer<Result<List<SagaStatus>>> done) {
    Callbacks.gather(page, this::explain, (List<SagaStatus> all) -> done.accept(Result.ok(all)));
  }

  public void counts(String name, Consumer<Result<Map<SagaState, Integer>>> done) {
    request(
        name,
        new SagaMessage.CountSagas(name),
        result -> done.accept(result.map(SagaClient::byState)));
  }

  private static Map<SagaState, Integer> byState(SagaMessage.SagaCounts counts) {
    Map<SagaState, Integer> byState = new EnumMap<>(SagaState.class);
    byState.put(SagaState.RUNNING, counts.running());
    byState.put(SagaState.COMPENSATING, counts.compensating());
    byState.put(SagaState.STUCK, counts.stuck());
    byState.put(SagaState.COMPLETED, counts.completed());
    byState.put(SagaState.COMPENSATED, counts.compensated());
    return Collections.unmodifiableMap(byState);
  }

  /** Retries or skips. The ticket keeps a delayed request from skipping a later compensation. */
  public void resolve(String name, String id, boolean skips, Consumer<Result<Boolean>> done) {
    read(
        name,
        id,
        false,
        done,
        view -> change(name, new SagaMessage.ResolveSaga(view.saga().ticket(), skips), done));
  }

  static SagaStatus status(SagaView view, String reason) {
    SagaRecord saga = view.saga();
    List<SagaStatus.Step> steps =
        IntStream.range(0, saga.plan().size())
            .mapToObj(index ->
                new SagaStatus.Step(
                    saga.plan().get(index).name(),
                    saga.progress().steps().get(index),
                    view.result(index).map(Bytes::array)))
            .toList();
    return new SagaStatus(
        saga.name(),
        saga.id(),
        saga.state(),
        steps,
        saga.progress().failure(),
        reason,
        Duration.ofMillis(view.ageMillis()),
        view.input().map(input -> Envelope.open(input).payload()),
        view.input().map(Envelope::headers).orElse(Headers.NONE));
  }
}
