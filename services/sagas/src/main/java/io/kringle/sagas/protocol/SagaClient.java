package io.kringle.sagas.protocol;

import io.kringle.DurationText;
import io.kringle.KringleSaga;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.CollectionContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaAck;
import io.kringle.sagas.messages.SagaMessage.SagaPage;
import io.kringle.sagas.messages.SagaMessage.SagaView;
import io.kringle.sagas.messages.SagaRecord;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends this node's saga requests, such as a start or a status query, to the node that coordinates
 * the saga. The caller has validated the arguments; {@link KringleSaga} specifies the results. Each
 * callback runs once, in a later step.
 */
public final class SagaClient {
  /** The kind of the collections that hold sagas, one for each name. The number is persisted. */
  static final CollectionKind KIND = CollectionKind.SAGAS;

  static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final CollectionContext node;
  private final Tasks tasks;

  SagaClient(CollectionContext node, Tasks tasks) {
    this.node = node;
    this.tasks = tasks;
  }

  static Id collection(String name) {
    return KIND.collection("saga/" + name);
  }

  <R> void request(String name, SagaMessage request, Class<R> type, Consumer<Result<R>> done) {
    node.collections()
        .request(
            collection(name),
            request,
            TIMEOUT,
            result -> done.accept(result.then(reply -> as(type, reply))));
  }

  private static <R> Result<R> as(Class<R> type, Message reply) {
    if (reply instanceof SagaMessage.SagaRejected rejected) {
      return Result.failed(rejected.kind(), rejected.reason());
    }
    return type.isInstance(reply)
        ? Result.ok(type.cast(reply))
        : Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "unexpected response from the saga's leader");
  }

  private void change(String name, SagaMessage request, Consumer<Result<Boolean>> done) {
    request(name, request, SagaAck.class, result -> done.accept(result.map(SagaAck::isApplied)));
  }

  /** Starts a saga; {@code plan} is empty if this node does not define it. */
  public void start(
      String name, String id, Bytes input, List<PlannedStep> plan, Consumer<Result<Boolean>> done) {
    change(
        name,
        new SagaMessage.StartSaga(name, id, node.world().random().nextLong(), input, plan),
        done);
  }

  /** Reads a saga, and passes it on; if it is unknown, completes with {@code none}. */
  private <T> void read(
      String name, String id, T none, Consumer<Result<T>> done, Consumer<SagaView> next) {
    request(
        name,
        new SagaMessage.FindSaga(id, false),
        SagaPage.class,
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
        view -> explain(view, reason -> done.accept(Result.ok(Optional.of(status(view, reason))))));
  }

  /** Asks the task of an active saga where it runs or why it waits. */
  private void explain(SagaView view, Consumer<String> done) {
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
                    task -> task.map(found -> explain(saga, found)).orElse(""),
                    failure -> "its task queue is unavailable: " + failure.message())));
  }

  private static String explain(SagaRecord saga, TaskStatus task) {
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

  /** Waits for a saga to become inactive, through any number of long polls and failures. */
  public void outcome(String name, String id, Duration timeout, Consumer<Result<SagaStatus>> done) {
    new OutcomeWait(name, id, done).start(timeout);
  }

  public void list(
      String name, SagaMessage.ListSagas request, Consumer<Result<List<SagaStatus>>> done) {
    request(
        name,
        request,
        SagaPage.class,
        result -> result.proceed(done, page -> explainAll(page.sagas(), done)));
  }

  private void explainAll(List<SagaView> page, Consumer<Result<List<SagaStatus>>> done) {
    if (page.isEmpty()) {
      done.accept(Result.ok(List.of()));
    }
    Map<Integer, SagaStatus> explained = new TreeMap<>();
    for (int i = 0; i < page.size(); i++) {
      int index = i;
      explain(
          page.get(index),
          reason -> {
            explained.put(index, status(page.get(index), reason));
            if (explained.size() == page.size()) {
              done.accept(Result.ok(List.copyOf(explained.values())));
            }
          });
    }
  }

  /** Retries or skips. The ticket keeps a delayed duplicate from skipping a second compensation. */
  public void resolve(String name, String id, boolean skips, Consumer<Result<Boolean>> done) {
    long operation = node.world().random().nextLong();
    read(
        name,
        id,
        false,
        done,
        view ->
            change(
                name, new SagaMessage.ResolveSaga(view.saga().ticket(), skips, operation), done));
  }

  private static SagaStatus status(SagaView view) {
    return status(view, view.saga().progress().error());
  }

  private static SagaStatus status(SagaView view, String reason) {
    SagaRecord saga = view.saga();
    List<SagaStatus.Step> steps =
        IntStream.range(0, saga.plan().size())
            .mapToObj(
                index ->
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
        view.input().map(Bytes::array));
  }

  private final class OutcomeWait {
    private final String name;
    private final String id;
    private final Consumer<Result<SagaStatus>> done;
    private Timer deadline = () -> {};
    private boolean isOver;

    OutcomeWait(String name, String id, Consumer<Result<SagaStatus>> done) {
      this.name = name;
      this.id = id;
      this.done = done;
    }

    void start(Duration timeout) {
      String late =
          "saga '%s' with id '%s' has no outcome after %s; it continues"
              .formatted(name, id, DurationText.of(timeout));
      deadline = node.world().after(timeout, () -> end(Result.failed(Failure.Kind.TIMEOUT, late)));
      poll();
    }

    private void poll() {
      if (!isOver) {
        node.collections()
            .longPoll(
                collection(name), new SagaMessage.FindSaga(id, true), TIMEOUT, this::onResponse);
      }
    }

    private void onResponse(Result<Message> result) {
      if (result instanceof Result.Ok<Message> ok && ok.value() instanceof SagaPage page) {
        end(
            page.sagas().isEmpty()
                ? Result.failed(
                    Failure.Kind.REFUSED, "there is no saga '" + name + "' with id '" + id + "'")
                : Result.ok(status(page.sagas().get(0))));
      } else {
        node.world().after(result.isOk() ? Duration.ZERO : RETRY_DELAY, this::poll);
      }
    }

    private void end(Result<SagaStatus> result) {
      if (!isOver) {
        isOver = true;
        deadline.cancel();
        done.accept(result);
      }
    }
  }
}
