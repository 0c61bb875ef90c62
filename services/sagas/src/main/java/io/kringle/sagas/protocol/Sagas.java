package io.kringle.sagas.protocol;

import io.kringle.KringleQueue;
import io.kringle.KringleSagas;
import io.kringle.Registration;
import io.kringle.SagaState;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.sagas.SagasConfig;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.protocol.Tasks;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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

  /** The kind of the collections that hold the tasks of sagas. The number is persisted. */
  private static final CollectionKind QUEUES = CollectionKind.SAGA_TASKS;

  /** An ended task matters only until its supervisor has seen it. */
  private static final int RETAINED_TASKS = 1_000;

  private static final int MAX_LISTED_NAMES = 200;
  private static final int MAX_WARNINGS = 20;

  private final CollectionContext node;
  private final Tasks tasks;
  private final SagaClient client;
  private final LedCollections<SagaLeader> leaders;
  private final Map<SagaState, Long> finished = new EnumMap<>(SagaState.class);

  public Sagas(CollectionContext node, SagasConfig config, TasksConfig queues) {
    this.node = node;
    this.tasks =
        Tasks.isolated(
            node,
            QUEUES,
            "sagas",
            new TasksConfig(
                queues.workerLease(), queues.retention(), RETAINED_TASKS, queues.backoff()));
    this.client = new SagaClient(node, tasks);
    this.leaders =
        new LedCollections<>(
            node,
            (scope, collection, term) ->
                new SagaLeader(scope, tasks, config, collection, term, this::count).resume());
    node.collections().register(SagaClient.KIND, new Leader());
  }

  private void count(SagaState outcome) {
    finished.merge(outcome, 1L, Long::sum);
  }

  /** Handles the requests for the saga names that this node leads. */
  private final class Leader implements ItemCollections.Handler {
    @Override
    public List<Class<? extends Message>> requestTypes() {
      return SagaLeader.REQUEST_TYPES;
    }

    @Override
    public String describe(Id collection) {
      return SagaTable.salvageName(node, collection)
          .map(name -> "saga '" + name + "'")
          .orElse("a collection of sagas");
    }

    @Override
    public void onRequest(Id collection, Message request, Consumer<Message> reply) {
      leaders.with(collection, leader -> leader.onRequest(request, reply));
    }

    @Override
    public void onLeadershipChanged() {
      leaders.changed();
    }

    /** A new leader resumes the sagas without waiting for a request. */
    @Override
    public void onItemsFound(Id collection) {
      leaders.load(collection);
    }

    @Override
    public boolean hasDeadline(Arc range) {
      return leaders.hasDeadline(range);
    }
  }

  public SagaClient client() {
    return client;
  }

  /** Supplies the plan to the sagas of a name that are started without one. */
  public Registration plan(String name, List<PlannedStep> plan) {
    return tasks.serve(
        SagaQueues.plan(name),
        KringleQueue.DEFAULT_CONCURRENCY,
        new ActionPerformer(node, client, plan));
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
    tables()
        .filter(table -> table.count(SagaState.STUCK) > 0)
        .map(
            table ->
                "sagas named '"
                    + table.name()
                    + "' are stuck: see 'saga list --state stuck', then 'saga retry' or 'saga"
                    + " skip'")
        .limit(MAX_WARNINGS)
        .forEach(report::warning);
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
  public Map<String, List<String>> resources() {
    Set<String> names =
        tables().map(SagaTable::name).collect(Collectors.toCollection(TreeSet::new));
    Map<String, List<String>> resources = new TreeMap<>();
    for (Id collection : node.collections().suspended(SagaClient.KIND)) {
      SagaTable.salvageName(node, collection)
          .ifPresentOrElse(
              names::add, () -> resources.put(UNREADABLE, List.of(collection.toString())));
    }
    resources.put(RESOURCE, names.stream().limit(MAX_LISTED_NAMES).toList());
    return resources;
  }

  @Override
  public void checkInvariants() {
    tasks.checkInvariants();
    leaders.all().forEach(SagaLeader::checkInvariants);
  }
}
