package io.kringle.sagas.protocol;

import io.kringle.SagaState;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.sagas.SagasConfig;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaMessage.SagaAck;
import io.kringle.sagas.messages.SagaMessage.SagaPage;
import io.kringle.sagas.messages.SagaMessage.SagaRejected;
import io.kringle.sagas.messages.SagaMessage.SagaView;
import io.kringle.sagas.messages.SagaMessage.Ticket;
import io.kringle.sagas.messages.SagaRecord;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Coordinates all sagas that share a definition, moving each from step to step during one Raft
 * leader's term. Their records are the only source of truth: a transition needs the ticket of the
 * current action, and nothing is enqueued or answered before it is committed.
 */
final class SagaLeader implements LedCollections.Led {
  static final List<Class<? extends Message>> REQUEST_TYPES =
      List.of(
          SagaMessage.StartSaga.class,
          SagaMessage.FindSaga.class,
          SagaMessage.ListSagas.class,
          SagaMessage.SupplyPlan.class,
          SagaMessage.BeginAction.class,
          SagaMessage.ActionSucceeded.class,
          SagaMessage.ActionFailed.class,
          SagaMessage.ResolveSaga.class);

  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

  final SagaTable table;
  private final CollectionContext node;
  private final Tasks tasks;
  private final SagasConfig config;
  private final Id collection;
  private final LeaderTerm term;
  private final Consumer<SagaState> finished;

  /** Invariant: exactly the running and compensating sagas have a supervisor. */
  private final Map<String, TaskSupervisor> supervisors = new LinkedHashMap<>();

  /** The held requests for the outcomes of active sagas, by id. */
  private final Map<String, Set<Consumer<Message>>> waiting = new HashMap<>();

  private Optional<Timer> expiry = Optional.empty();
  private long supervisorBytes;

  /** Creates a leader; {@code finished} receives the state of each saga that finishes. */
  SagaLeader(
      CollectionContext node,
      Tasks tasks,
      SagasConfig config,
      Id collection,
      LeaderTerm term,
      Consumer<SagaState> finished) {
    this.node = node;
    this.tasks = tasks;
    this.config = config;
    this.collection = collection;
    this.term = term;
    this.finished = finished;
    this.table = new SagaTable(new CollectionView(node, collection), config);
  }

  /** Resumes the stored sagas, one per millisecond so that they do not flood their queues. */
  SagaLeader resume() {
    table.load().forEach(saga -> supervise(saga, Duration.ofMillis(supervisors.size())));
    expire();
    return this;
  }

  /** Responds to a request, now or later. */
  void onRequest(Message request, Consumer<Message> reply) {
    if (request instanceof SagaMessage.FindSaga find) {
      find(find, reply);
    } else {
      respond(handle(request), reply);
    }
  }

  private void respond(Message response, Consumer<Message> reply) {
    table.items.whenCommitted(() -> reply.accept(response));
  }

  private Message handle(Message request) {
    if (request instanceof SagaMessage.StartSaga start
        && SagaClient.collection(start.name()).equals(collection)) {
      return start(start);
    } else if (request instanceof SagaMessage.SupplyPlan supply) {
      return advance(supply.ticket(), false, saga -> store(saga.planned(supply.plan())));
    } else if (request instanceof SagaMessage.BeginAction begin) {
      return begin(begin);
    } else if (request instanceof SagaMessage.ActionSucceeded success) {
      return advance(success.ticket(), true, saga -> succeed(saga, success.result()));
    } else if (request instanceof SagaMessage.ActionFailed failure) {
      return advance(failure.ticket(), true, saga -> store(saga.failed(failure.reason())));
    } else if (request instanceof SagaMessage.ResolveSaga resolve) {
      return table
          .find(resolve.ticket().id())
          .map(saga -> resolve(saga, resolve))
          .orElse(new SagaAck(false));
    } else if (request instanceof SagaMessage.ListSagas list) {
      return new SagaPage(
          table.list(list).stream()
              .map(saga -> new SagaView(saga, age(saga), task(saga), Optional.empty(), List.of()))
              .toList());
    }
    return new SagaRejected(
        Failure.Kind.INVALID, "the request was sent to the collection of other sagas");
  }

  private Message start(SagaMessage.StartSaga start) {
    Optional<SagaRecord> known = table.find(start.id());
    if (known.isPresent()) {
      return table.input(start.id()).equals(Optional.of(start.input()))
          ? new SagaAck(known.get().token() == start.token())
          : new SagaRejected(
              Failure.Kind.REFUSED,
              describe(known.get()) + " was started with a different input; use another id");
    }
    if (table.unfinished() >= config.maxUnfinished()) {
      return new SagaRejected(
          Failure.Kind.OVERLOADED,
          table.unfinished()
              + " sagas named '"
              + start.name()
              + "' are unfinished (kringle.sagas.max-unfinished); retry later");
    }
    return store(SagaRecord.of(start, now()), table.withInput(start.id(), start.input()));
  }

  /** Returns the saga if the ticket is valid, and is of a handler or of a plan as expected. */
  private Optional<SagaRecord> holder(Ticket ticket, boolean hasPlan) {
    return table
        .find(ticket.id())
        .filter(saga -> saga.ticket().equals(ticket) && saga.state().isActive())
        .filter(saga -> saga.plan().isEmpty() != hasPlan);
  }

  private Message advance(
      Ticket ticket, boolean hasPlan, Function<SagaRecord, Message> transition) {
    return holder(ticket, hasPlan).map(transition).orElse(new SagaAck(false));
  }

  /** The first task that begins owns the action, so a duplicate task adds no attempts. */
  private Message begin(SagaMessage.BeginAction begin) {
    Optional<SagaRecord> saga =
        holder(begin.ticket(), true)
            .filter(found -> found.task().isEmpty() || found.task().equals(begin.task()));
    if (saga.isPresent()
        && saga.get().task().isEmpty()
        && store(saga.get().runBy(begin.task())) instanceof SagaRejected rejected) {
      return rejected;
    }
    return page(saga);
  }

  private Message succeed(SagaRecord saga, Optional<Bytes> result) {
    return result.isPresent() && saga.state() == SagaState.RUNNING
        ? store(saga.succeeded(), table.withResult(saga.id(), saga.step().name(), result.get()))
        : store(saga.succeeded());
  }

  private Message resolve(SagaRecord saga, SagaMessage.ResolveSaga request) {
    if (saga.operation() == request.operation()) {
      return new SagaAck(true);
    }
    if (saga.state() != SagaState.STUCK) {
      String state = saga.state().name().toLowerCase(Locale.ROOT);
      return new SagaRejected(
          Failure.Kind.REFUSED,
          describe(saga) + " is " + state + "; only a stuck saga can be retried or skipped");
    }
    return saga.ticket().equals(request.ticket())
        ? store(saga.resolved(request))
        : new SagaRejected(
            Failure.Kind.REFUSED, describe(saga) + " has just changed; inspect it again");
  }

  private static String describe(SagaRecord saga) {
    return "saga '" + saga.name() + "' with id '" + saga.id() + "'";
  }

  private Message store(SagaRecord saga) {
    return store(saga, table.items.batch());
  }

  private Message store(SagaRecord changed, WriteBatch draft) {
    SagaRecord saga = changed.at(now());
    Optional<Failure> refusal = table.put(saga, draft);
    if (refusal.isPresent()) {
      return new SagaRejected(refusal.get().kind(), refusal.get().message());
    }
    TaskSupervisor previous = supervisors.remove(saga.id());
    if (previous != null) {
      previous.stop();
      supervisorBytes -= previous.heapBytes;
    }
    if (saga.state().isActive()) {
      supervise(saga, Duration.ZERO);
    } else if (waiting.containsKey(saga.id())) {
      Message outcome = page(Optional.of(saga));
      waiting.remove(saga.id()).forEach(reply -> respond(outcome, reply));
    }
    if (saga.state().isFinished()) {
      table.items.whenCommitted(() -> finished.accept(saga.state()));
      expire();
    }
    return new SagaAck(true);
  }

  private void supervise(SagaRecord saga, Duration delay) {
    TaskSupervisor supervisor =
        new TaskSupervisor(
            node,
            collection,
            tasks,
            saga,
            table.items.bytesOf(saga),
            reason -> store(saga.failed(reason)));
    supervisorBytes += supervisor.heapBytes;
    supervisors.put(saga.id(), supervisor);
    table.items.whenCommitted(() -> supervisor.start(delay));
  }

  private void expire() {
    table.removeExpired(now());
    if (expiry.isEmpty() && !table.isEmpty()) {
      expiry =
          Optional.of(
              node.world()
                  .after(
                      EXPIRY_INTERVAL,
                      () -> {
                        expiry = Optional.empty();
                        expire();
                      }));
    }
  }

  private void find(SagaMessage.FindSaga request, Consumer<Message> reply) {
    String id = request.id();
    if (!request.waits() || !supervisors.containsKey(id)) {
      respond(page(table.find(id)), reply);
      return;
    }
    Set<Consumer<Message>> held = waiting.computeIfAbsent(id, none -> new LinkedHashSet<>());
    held.add(reply);
    node.world()
        .after(
            CollectionContext.HOLD,
            () -> {
              if (waiting.containsKey(id) && waiting.get(id).remove(reply)) {
                waiting.remove(id, Collections.emptySet());
                reply.accept(new SagaAck(false));
              }
            });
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
    return node.collections().time(collection);
  }

  @Override
  public CollectionView view() {
    return table.items;
  }

  @Override
  public long heapBytes() {
    return table.heapBytes() + supervisorBytes;
  }

  @Override
  public Id collection() {
    return collection;
  }

  @Override
  public LeaderTerm term() {
    return term;
  }

  @Override
  public boolean isIdle() {
    return table.isEmpty() && table.items.isSettled();
  }

  /** Ages and retention go by the arc's clock. */
  @Override
  public boolean hasDeadline() {
    return !table.isEmpty();
  }

  @Override
  public void end() {
    supervisors.values().forEach(TaskSupervisor::stop);
    expiry.ifPresent(Timer::cancel);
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
