package io.kringle.sagas.protocol;

import io.kringle.Finding;
import io.kringle.KringleQueue;
import io.kringle.KringleSagas;
import io.kringle.Registration;
import io.kringle.SagaState;
import io.kringle.common.Failure;
import io.kringle.common.access.Role;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceHost;
import io.kringle.replication.service.StoredItems;
import io.kringle.sagas.SagasConfig;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements sagas on one node: sends requests, runs steps, and coordinates the sagas that the node
 * leads. Actions run in task queues that are isolated from those of the application.
 *
 * <p>Not thread-safe; called within steps of the node.
 */
public final class Sagas implements Layer {
  /** The kind under which a node lists the saga names that it leads. */
  public static final String RESOURCE = "sagas";

  /**
   * The kind under which a node lists a suspended collection of sagas that has no readable name.
   */
  public static final String UNREADABLE = "unreadable-sagas";

  /** An ended task matters only until its supervisor has seen it. */
  private static final int RETAINED_TASKS = 1_000;

  private static final Duration TASK_RETENTION = Duration.ofMinutes(10);

  private static final int MAX_LISTED_NAMES = 200;

  private final ServiceHost node;
  private final int maxUnfinished;
  private final Tasks tasks;
  private final SagaClient client;
  private final OutcomeWaits waits;
  private final ReplicatedService<SagaLeader> leaders;
  private final Map<SagaState, Long> finished = new EnumMap<>(SagaState.class);

  public Sagas(ServiceHost node, SagasConfig config, TasksConfig queues) {
    this.node = node;
    this.maxUnfinished = config.maxUnfinished();
    this.tasks =
        Tasks.isolated(
            node,
            SagaQueues.KIND,
            "sagas",
            new TasksConfig(
                queues.workerLease(),
                TASK_RETENTION,
                RETAINED_TASKS,
                Integer.MAX_VALUE,
                queues.backoff()));
    this.leaders =
        ReplicatedService.of(
                SagaClient.KIND,
                context -> new SagaLeader(context, tasks, config, this::count).resume())
            .prefetch(context -> SagaTable.prefetchIndex(context.items()), SagaLeader::prefetchSaga)
            .command(SagaMessage.StartSaga.class, SagaLeader::start)
            .command(SagaMessage.ResolveSaga.class, SagaLeader::resolve)
            .idempotent(SagaMessage.SupplyPlan.class, SagaLeader::plan)
            .idempotent(SagaMessage.BeginAction.class, SagaLeader::begin)
            .idempotent(SagaMessage.ActionSucceeded.class, SagaLeader::succeed)
            .idempotent(SagaMessage.ActionFailed.class, SagaLeader::fail)
            .query(SagaMessage.FindSaga.class, SagaLeader::find)
            .query(SagaMessage.ListSagas.class, SagaLeader::list)
            .query(SagaMessage.CountSagas.class, (leader, request) -> leader.counts())
            .longPoll(SagaMessage.AwaitSaga.class, SagaLeader::await)
            .onIncompleteRecovery(SagaTable::mend)
            .describedAs(Sagas::describe)
            .start(node);
    this.client = new SagaClient(node.world(), leaders.client(), tasks);
    this.waits = new OutcomeWaits(node.world(), leaders.client());
  }

  private static String describe(StoredItems stored) {
    return SagaTable.salvageName(stored)
        .map(name -> "saga '" + name + "'")
        .orElse("a collection of sagas");
  }

  private void count(SagaState outcome) {
    finished.merge(outcome, 1L, Long::sum);
  }

  public SagaClient client() {
    return client;
  }

  public OutcomeWaits waits() {
    return waits;
  }

  /** Supplies the plan to the sagas of a name that are started without one. */
  public Registration plan(String name, List<PlannedStep> plan, Consumer<Failure> denied) {
    return tasks.serve(
        SagaQueues.plan(name),
        KringleQueue.DEFAULT_CONCURRENCY,
        new ActionPerformer(node, client, plan, denied));
  }

  /**
   * Runs a step or a compensation for the sagas that have reached it.
   *
   * @param queue one of {@link SagaQueues}
   * @param handler receives an {@link ActionInput} as the body of each attempt. Its result has at
   *     most {@link KringleSagas#MAX_RESULT_BYTES}
   */
  public Registration work(String queue, int concurrency, TaskPerformer handler) {
    return tasks.serve(queue, concurrency, new ActionPerformer(node, client, handler));
  }

  @Override
  public void stop(Runnable done) {
    tasks.stop(done);
  }

  private Stream<SagaTable> tables() {
    return leaders.map(leader -> leader.table).stream()
        .filter(table -> !table.isEmpty())
        .sorted(Comparator.comparing(SagaTable::name));
  }

  @Override
  public void health(HealthReport report) {
    List<String> stuck =
        tables()
            .filter(table -> table.count(SagaState.STUCK) > 0)
            .map(this::describeStuck)
            .toList();
    tasks.reportHandlers(report);
    report.actions(Finding.SAGA_STUCK, stuck, "saga list --state stuck");
  }

  private String describeStuck(SagaTable table) {
    String quota =
        2 * table.count(SagaState.STUCK) < maxUnfinished
            ? ""
            : ", and take half or more of the "
                + maxUnfinished
                + " places for unfinished sagas, without which no saga starts";
    return "sagas named '"
        + table.name()
        + "' are stuck"
        + quota
        + ": see 'saga list --state stuck', then 'saga retry' or 'saga skip'";
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    int stuck = tables().mapToInt(table -> table.count(SagaState.STUCK)).sum();
    metrics
        .gauge("sagas.active", tables().mapToInt(SagaTable::unfinished).sum() - stuck)
        .gauge("sagas.stuck", stuck)
        .counter("sagas.completed", finished.getOrDefault(SagaState.COMPLETED, 0L))
        .counter("sagas.compensated", finished.getOrDefault(SagaState.COMPENSATED, 0L));
  }

  @Override
  public Role resourceRole() {
    return Role.READ;
  }

  @Override
  public Map<String, List<String>> resources(Predicate<String> isVisible) {
    Set<String> names =
        tables().map(SagaTable::name).collect(Collectors.toCollection(TreeSet::new));
    Map<String, List<String>> resources = new TreeMap<>();
    for (StoredItems stored : leaders.suspended()) {
      SagaTable.salvageName(stored)
          .ifPresentOrElse(
              names::add, () -> resources.put(UNREADABLE, List.of(stored.id().toString())));
    }
    if (!isVisible.test("")) {
      resources.remove(UNREADABLE);
    }
    resources.put(RESOURCE, names.stream().filter(isVisible).limit(MAX_LISTED_NAMES).toList());
    return resources;
  }

  @Override
  public void checkInvariants() {
    tasks.checkInvariants();
    leaders.loaded().forEach(SagaLeader::checkInvariants);
  }
}
