package io.kringle.sagas.protocol;

import io.kringle.SagaState;
import io.kringle.common.Alarm;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.sagas.SagasConfig;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaAck;
import io.kringle.sagas.messages.SagaMessage.SagaPage;
import io.kringle.sagas.messages.SagaMessage.SagaView;
import io.kringle.sagas.messages.SagaMessage.Ticket;
import io.kringle.sagas.messages.SagaRecord;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Coordinates all sagas that share a definition, moving each from step to step during one Raft
 * leader's term. Their records are the only source of truth: a transition needs the ticket of the
 * current action, and nothing is enqueued or answered before it is committed.
 */
final class SagaLeader implements ServiceState {
  private static final Result<SagaAck> UNCHANGED = Result.ok(new SagaAck(false));
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

  final SagaTable table;
  private final ServiceContext context;
  private final Tasks tasks;
  private final SagasConfig config;
  private final Consumer<SagaState> finished;

  /** Invariant: exactly the running and compensating sagas have a supervisor. */
  private final Map<String, TaskSupervisor> supervisors = new LinkedHashMap<>();

  private final Alarm expiry;
  private final ItemLoader loader;
  private long supervisorBytes;

  /** Creates a leader; {@code finished} receives the state of each saga that finishes. */
  SagaLeader(
      ServiceContext context, Tasks tasks, SagasConfig config, Consumer<SagaState> finished) {
    this.context = context;
    this.tasks = tasks;
    this.config = config;
    this.finished = finished;
    this.expiry = new Alarm(context, this::expire);
    this.loader = context.newLoader();
    this.table = new SagaTable(context, config);
  }

  /** Resumes the stored sagas, one per millisecond so that they do not flood their queues. */
  SagaLeader resume() {
    table.load().forEach(saga -> supervise(saga, Duration.ofMillis(supervisors.size())));
    expire();
    return this;
  }

  Result<SagaAck> start(SagaMessage.StartSaga start) {
    if (!SagaClient.collection(start.name()).equals(context.id())) {
      return Result.failed(
          Failure.Kind.INVALID, "the request was sent to the collection of other sagas");
    }
    Optional<SagaRecord> known = table.find(start.id());
    if (known.isPresent()) {
      return table
              .input(start.id())
              .filter(input -> haveSamePayload(input, start.input()))
              .isPresent()
          ? UNCHANGED
          : Result.failed(
              Failure.Kind.REFUSED,
              describe(known.get()) + " was started with a different input; use another id");
    }
    if (table.unfinished() >= config.maxUnfinished()) {
      int stuck = table.count(SagaState.STUCK);
      return Result.failed(
          Failure.Kind.OVERLOADED,
          table.unfinished()
              + " sagas named '"
              + start.name()
              + "' are unfinished (kringle.sagas.max-unfinished); "
              + (stuck == 0 ? "retry later" : "retry or skip the " + stuck + " stuck ones"));
    }
    return store(SagaRecord.of(start, now()), table.withInput(start.id(), start.input()));
  }

  /** A repeated start may belong to another trace. */
  private static boolean haveSamePayload(Bytes one, Bytes other) {
    return Arrays.equals(Envelope.open(one).payload(), Envelope.open(other).payload());
  }

  /** Returns the saga if the ticket is valid, and is of a handler or of a plan as expected. */
  private Optional<SagaRecord> holder(Ticket ticket, boolean hasPlan) {
    return table
        .find(ticket.id())
        .filter(saga -> saga.ticket().equals(ticket) && saga.state().isActive())
        .filter(saga -> saga.plan().isEmpty() != hasPlan);
  }

  Result<SagaAck> plan(SagaMessage.SupplyPlan supply) {
    return holder(supply.ticket(), false)
        .map(saga -> store(saga.planned(supply.plan())))
        .orElse(UNCHANGED);
  }

  /** The first task that begins owns the action, so a duplicate task adds no attempts. */
  Result<SagaPage> begin(SagaMessage.BeginAction begin) {
    Optional<SagaRecord> saga =
        holder(begin.ticket(), true)
            .filter(found -> found.task().isEmpty() || found.task().equals(begin.task()));
    return saga.filter(found -> found.task().isEmpty())
        .map(found -> store(found.runBy(begin.task())))
        .orElse(UNCHANGED)
        .map(ack -> page(saga));
  }

  Result<SagaAck> succeed(SagaMessage.ActionSucceeded success) {
    return endAction(success.ticket(), saga -> succeed(saga, success.result()));
  }

  private Result<SagaAck> succeed(SagaRecord saga, Optional<Bytes> result) {
    return result.isPresent() && saga.state() == SagaState.RUNNING
        ? store(saga.succeeded(), table.withResult(saga.id(), saga.step().name(), result.get()))
        : store(saga.succeeded());
  }

  Result<SagaAck> fail(SagaMessage.ActionFailed failure) {
    return endAction(failure.ticket(), saga -> store(saga.failed(failure.reason())));
  }

  /** An action ends only after a task has begun it. */
  private Result<SagaAck> endAction(Ticket ticket, Function<SagaRecord, Result<SagaAck>> end) {
    Optional<SagaRecord> saga = holder(ticket, true);
    if (saga.isPresent() && saga.get().task().isEmpty()) {
      return Result.failed(
          Failure.Kind.REFUSED,
          "the current step of " + describe(saga.get()) + " has not begun; begin it first");
    }
    return saga.map(end).orElse(UNCHANGED);
  }

  Result<SagaAck> resolve(SagaMessage.ResolveSaga request) {
    return table.find(request.ticket().id()).map(saga -> resolve(saga, request)).orElse(UNCHANGED);
  }

  private Result<SagaAck> resolve(SagaRecord saga, SagaMessage.ResolveSaga request) {
    if (saga.state() != SagaState.STUCK) {
      String state = saga.state().name().toLowerCase(Locale.ROOT);
      return Result.failed(
          Failure.Kind.REFUSED,
          describe(saga) + " is " + state + "; only a stuck saga can be retried or skipped");
    }
    return saga.ticket().equals(request.ticket())
        ? store(saga.resolved(request))
        : Result.failed(
            Failure.Kind.REFUSED, describe(saga) + " has just changed; inspect it again");
  }

  private static String describe(SagaRecord saga) {
    return "saga '" + saga.name() + "' with id '" + saga.id() + "'";
  }

  private Result<SagaAck> store(SagaRecord saga) {
    return store(saga, table.items.batch());
  }

  private Result<SagaAck> store(SagaRecord changed, WriteBatch draft) {
    SagaRecord saga = changed.at(now());
    Result<SagaAck> result = table.put(saga, draft);
    if (!result.isOk()) {
      return result;
    }
    TaskSupervisor previous = supervisors.remove(saga.id());
    if (previous != null) {
      previous.stop();
      supervisorBytes -= previous.heapBytes;
    }
    if (saga.state().isActive()) {
      supervise(saga, Duration.ZERO);
    } else {
      context.wake(saga.id());
    }
    if (saga.state().isFinished()) {
      table.items.whenCommitted(() -> finished.accept(saga.state()));
      expire();
    }
    return result;
  }

  private void supervise(SagaRecord saga, Duration delay) {
    TaskSupervisor supervisor =
        new TaskSupervisor(context, tasks, saga, reason -> taskFailed(saga, reason));
    supervisorBytes += supervisor.heapBytes;
    supervisors.put(saga.id(), supervisor);
    table.items.whenCommitted(() -> supervisor.start(delay));
  }

  /** The callers that await a saga get its results. It may move on while those are loaded. */
  private void taskFailed(SagaRecord saga, String reason) {
    context.whenLoaded(
        () -> {
          if (context.isAwaited(saga.id())) {
            view(saga);
          }
        },
        () -> {
          TaskSupervisor current = supervisors.get(saga.id());
          if (current != null && current.supervises(saga)) {
            store(saga.failed(reason));
          }
        });
  }

  private void expire() {
    removeOldest(table.expired(now()));
    if (!table.isEmpty()) {
      expiry.within(EXPIRY_INTERVAL);
    }
  }

  /** The count stays fixed during the loads, or sagas that keep finishing would prolong them. */
  private void removeOldest(int count) {
    if (count > 0
        && loader.isLoaded(() -> table.prefetchOldest(count), () -> removeOldest(count))) {
      table.removeOldest(count, now());
    }
  }

  Result<SagaPage> find(SagaMessage.FindSaga request) {
    return Result.ok(page(table.find(request.id())));
  }

  void await(SagaMessage.AwaitSaga request, OpenRequest<SagaPage> open) {
    if (supervisors.containsKey(request.id())) {
      open.hold(request.id(), () -> await(request, open));
    } else {
      open.respond(page(table.find(request.id())));
    }
  }

  Result<SagaPage> list(SagaMessage.ListSagas request) {
    return Result.ok(
        new SagaPage(
            table.list(request).stream()
                .map(saga -> new SagaView(saga, age(saga), task(saga), Optional.empty(), List.of()))
                .toList()));
  }

  Result<SagaMessage.SagaCounts> counts() {
    return Result.ok(
        new SagaMessage.SagaCounts(
            table.count(SagaState.RUNNING),
            table.count(SagaState.COMPENSATING),
            table.count(SagaState.STUCK),
            table.count(SagaState.COMPLETED),
            table.count(SagaState.COMPENSATED)));
  }

  private SagaPage page(Optional<SagaRecord> saga) {
    return new SagaPage(saga.map(this::view).stream().toList());
  }

  private SagaView view(SagaRecord saga) {
    String id = saga.id();
    return new SagaView(
        saga,
        age(saga),
        task(saga),
        table.input(id),
        saga.plan().stream().map(step -> table.result(id, step.name())).toList());
  }

  private String task(SagaRecord saga) {
    return Optional.ofNullable(supervisors.get(saga.id())).map(TaskSupervisor::task).orElse("");
  }

  /** A merge of arcs may set the clock back. */
  private long age(SagaRecord saga) {
    return Math.max(0, now() - saga.startedAt());
  }

  private long now() {
    return context.time();
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    prefetchSaga(request, items);
    // Even a transition may need the results, for the callers that await its saga.
    sagaOf(request).ifPresent(id -> table.prefetchResults(id, items));
    if (request instanceof SagaMessage.ListSagas list) {
      table.prefetchList(list, items);
    }
  }

  static void prefetchSaga(LeaderRequest<?> request, ItemPrefetcher items) {
    sagaOf(request).ifPresent(id -> SagaTable.prefetch(id, items));
    if (request instanceof SagaMessage.StartSaga start) {
      SagaTable.prefetchEarlier(start.id(), items);
    }
  }

  /** Returns the id of the one saga that a request concerns. */
  private static Optional<String> sagaOf(LeaderRequest<?> request) {
    if (request instanceof SagaMessage.ByTicket action) {
      return Optional.of(action.ticket().id());
    }
    return request instanceof SagaMessage.ById saga ? Optional.of(saga.id()) : Optional.empty();
  }

  @Override
  public long heapBytes() {
    return table.heapBytes() + supervisorBytes;
  }

  @Override
  public boolean isIdle() {
    return table.isEmpty() && !table.earlier.isSweeping();
  }

  @Override
  public void sweep() {
    table.earlier.sweep();
  }

  /** Ages and retention go by the arc's clock. */
  @Override
  public boolean hasDeadline() {
    return !table.isEmpty();
  }

  void checkInvariants() {
    if (supervisors.size() != table.unfinished() - table.count(SagaState.STUCK)) {
      throw new IllegalStateException(
          "the number of active sagas named "
              + table.name()
              + " differs from the number being supervised");
    }
  }
}
