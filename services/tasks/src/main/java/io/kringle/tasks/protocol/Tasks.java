package io.kringle.tasks.protocol;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.Names;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.Registration;
import io.kringle.RetryPolicy;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskStatus;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceBuilder;
import io.kringle.replication.service.ServiceHost;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.messages.TaskMessage.Ack;
import io.kringle.tasks.protocol.origin.BulkCall;
import io.kringle.tasks.protocol.origin.PartitionClient;
import io.kringle.tasks.protocol.origin.Producer;
import io.kringle.tasks.protocol.partition.PartitionLeader;
import io.kringle.tasks.protocol.partition.SuspendedPartition;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.tasks.protocol.worker.AttemptCounts;
import io.kringle.tasks.protocol.worker.QueueWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Implements task queues on one node: its producers, its workers, and the partitions that it leads.
 *
 * <p>A committed task gets exactly one outcome: it runs until an attempt succeeds or all have
 * failed, unless it is cancelled or expires. Each attempt is committed before it starts, so an
 * attempt that crashes its process still counts.
 *
 * <p>Not thread-safe; called within steps of the node, with valid names of queues. Each callback
 * runs once, in a later step.
 */
public final class Tasks implements Layer {
  /** The kind under which a node lists the queues of which it leads a partition. */
  public static final String QUEUES = "queues";

  /** The kind under which a node lists the queues that have a suspended partition there. */
  public static final String SUSPENDED_QUEUES = "suspended-queues";

  /** The kind of the collections that hold the queues of applications. */
  public static final CollectionKind KIND = Partitions.KIND;

  private static final int MAX_LISTED_QUEUES = 200;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final ServiceHost node;
  private final TasksConfig config;
  private final Producer producer;
  private final PartitionClient requests;

  final AttemptCounts attempts = new AttemptCounts();

  /** The next worker session. Its upper half is the node's boot id. */
  private long sessions;

  /** The workers of this node, including stopped ones that are still draining. */
  private final List<QueueWorker> work = new ArrayList<>();

  private final ReplicatedService<PartitionLeader> leaders;

  public Tasks(ServiceHost node, TasksConfig config) {
    this(node, config, PartitionLeader.service(Partitions.KIND, config));
  }

  private Tasks(ServiceHost node, TasksConfig config, ServiceBuilder<PartitionLeader> service) {
    this.node = node;
    this.config = config;
    this.leaders = service.start(node);
    this.requests = new PartitionClient(node.world(), leaders.client());
    this.producer = new Producer(requests);
  }

  /**
   * Creates a second set of queues for another feature. They are stored in collections of their own
   * kind, so they share no names with the application's queues.
   *
   * <p>Their tasks continue work that was already accepted, so they are not rejected as new data
   * when space is low. The feature must bound their number. No person sees their dead tasks, so
   * those are removed after the retention time.
   *
   * @param owner names the feature in messages
   */
  public static Tasks isolated(
      ServiceHost node, CollectionKind kind, String owner, TasksConfig config) {
    return new Tasks(
        node,
        config,
        PartitionLeader.service(kind, config)
            .admitAll()
            .describedAs(items -> new SuspendedPartition(items).describe() + " of " + owner));
  }

  /**
   * Creates a queue with 1 to {@link KringleQueue#MAX_PARTITIONS} partitions.
   *
   * @param done true, also if the queue exists with this number; {@code REFUSED} if with another
   */
  public void create(String queue, int partitions, Consumer<Result<Boolean>> done) {
    Async<Integer> actual =
        requests
            .request(queue, 0, new QueueMessage.CreateQueue(queue, partitions))
            .map(QueueItem.Layout::partitions);
    actual.start(result -> done.accept(result.then(count -> created(queue, partitions, count))));
  }

  private static Result<Boolean> created(String queue, int wanted, int actual) {
    String conflict =
        "queue '%s' already exists with %d partition%s; delete it first, or use another name";
    return wanted == actual
        ? Result.ok(true)
        : Result.failed(
            Failure.Kind.REFUSED, conflict.formatted(queue, actual, actual == 1 ? "" : "s"));
  }

  /**
   * Enqueues a task, and creates the queue on first use.
   *
   * @param done receives the task once it is committed; {@code UNAVAILABLE} or {@code OVERLOADED}
   *     if it was not and will not be enqueued; {@code OUTCOME_UNKNOWN} if it may be; or {@code
   *     TOO_LARGE}
   */
  public void enqueue(
      String queue, Bytes body, TaskOptions options, Consumer<Result<EnqueuedTask>> done) {
    producer.add(queue, body, options, Optional.empty(), done);
  }

  /** Enqueues a task from an outbox, unless the queue has taken it before. */
  public void enqueue(
      String queue,
      OutboxPosition position,
      Bytes body,
      TaskOptions options,
      Consumer<Result<EnqueuedTask>> done) {
    producer.add(queue, body, options, Optional.of(position), done);
  }

  /** Enqueues tasks in order, with one result each; see {@link KringleQueue#enqueueAll}. */
  public void enqueueAll(
      String queue,
      List<TaskRequest<Bytes>> tasks,
      Optional<RequestKey> key,
      Consumer<Result<List<Result<EnqueuedTask>>>> done) {
    producer.addAll(queue, tasks, key, done);
  }

  /** Starts a worker that stops when the result is closed, within a step. */
  public Registration serve(String queue, int concurrency, TaskPerformer performer) {
    return work(queue, concurrency, performer)::stop;
  }

  public QueueWorker work(String queue, int concurrency, TaskPerformer performer) {
    if (!Names.isName(queue) || concurrency < 1) {
      throw new IllegalArgumentException(
          "a worker needs a valid queue name and a positive concurrency, was "
              + Names.abbreviate(queue)
              + " and "
              + concurrency);
    }
    if (sessions == 0) {
      sessions = node.world().random().nextLong() << Integer.SIZE;
    }
    QueueWorker begun =
        new QueueWorker(
            node, leaders.client(), queue, concurrency, performer, sessions++, attempts);
    work.removeIf(QueueWorker::isOver);
    work.add(begun);
    return begun;
  }

  /**
   * Stops all workers before the node stops. Unfinished tasks will run elsewhere.
   *
   * @param done called once, when the results are acknowledged or the timeout has expired
   */
  @Override
  public void stop(Runnable done) {
    work.forEach(QueueWorker::stop);
    awaitEnd(node.world().now() + STOP_TIMEOUT.toNanos(), done);
  }

  private void awaitEnd(long until, Runnable done) {
    if (node.world().now() >= until || work.stream().allMatch(QueueWorker::isOver)) {
      done.run();
    } else {
      node.world().after(POLL_INTERVAL, () -> awaitEnd(until, done));
    }
  }

  /** Returns the status of a task; empty if it is unknown or no longer retained. */
  public void find(String queue, String id, Consumer<Result<Optional<TaskStatus>>> done) {
    ask(
        queue,
        id,
        task -> new TaskMessage.FindTask(queue, task),
        page -> page.tasks().stream().findFirst().map(task -> TaskLister.status(id, task)),
        Optional.empty(),
        done);
  }

  /** Lists tasks without their results, starting after the given id unless that is empty. */
  public void list(
      String queue,
      TaskFilter kind,
      String after,
      int max,
      Consumer<Result<List<TaskStatus>>> done) {
    int first = after.isEmpty() ? 0 : Partitions.ofTaskId(after);
    if (first < 0) {
      requests.later(done, Result.failed(Failure.Kind.INVALID, "malformed task id: " + after));
    } else {
      new TaskLister(requests, queue, kind, max).from(first, Partitions.localId(after)).start(done);
    }
  }

  /** Cancels an open task and notifies its worker; true also if it was cancelled already. */
  public void cancel(String queue, String id, Consumer<Result<Boolean>> done) {
    change(queue, id, task -> new TaskMessage.CancelOrRetry(queue, task, false), done);
  }

  /** Enqueues a dead task again with fresh attempts; true also if the task is still open. */
  public void retry(String queue, String id, Consumer<Result<Boolean>> done) {
    change(queue, id, task -> new TaskMessage.CancelOrRetry(queue, task, true), done);
  }

  /** Removes a dead task; false if there is no dead task with this id. */
  public void removeDead(String queue, String id, Consumer<Result<Boolean>> done) {
    change(queue, id, task -> new TaskMessage.RemoveDead(queue, task), done);
  }

  private void change(
      String queue,
      String id,
      Function<String, LeaderRequest<Ack>> request,
      Consumer<Result<Boolean>> done) {
    ask(queue, id, request, Ack::isApplied, false, done);
  }

  /**
   * Applies an action to all partitions of a queue.
   *
   * @param done the count; {@code OUTCOME_UNKNOWN} if the action may be incomplete
   */
  public void bulk(String queue, BulkAction action, Consumer<Result<Long>> done) {
    new BulkCall(requests, queue, action, done).start();
  }

  /** Sends a request to a task's partition, or returns {@code none} if the id is malformed. */
  private <R extends TaskMessage, T> void ask(
      String queue,
      String id,
      Function<String, LeaderRequest<R>> request,
      Function<R, T> value,
      T none,
      Consumer<Result<T>> done) {
    int partition = Partitions.ofTaskId(id);

    if (partition < 0) {
      requests.later(done, Result.ok(none));
    } else {
      requests
          .request(queue, partition, request.apply(Partitions.localId(id)))
          .map(value)
          .start(done);
    }
  }

  public void status(String queue, Consumer<Result<QueueStatus>> done) {
    requests
        .requestAll(queue, new QueueMessage.CountTasks(queue))
        .map(counts -> QueueStats.sum(queue, counts))
        .start(done);
  }

  /** Pauses or resumes a queue; true once all partitions have committed the change. */
  public void pause(String queue, boolean pauses, Consumer<Result<Boolean>> done) {
    updateAll(queue, new QueueMessage.SetPaused(queue, pauses), done);
  }

  /**
   * Sets the concurrency and rate limits; true once all partitions have committed them. Running
   * tasks continue.
   */
  public void limit(String queue, QueueLimits limits, Consumer<Result<Boolean>> done) {
    updateAll(queue, new QueueMessage.SetLimits(queue, QueueItem.Limits.of(limits)), done);
  }

  /** Sets or removes the retry policy; true once all partitions have committed the change. */
  public void retryPolicy(
      String queue, Optional<RetryPolicy> policy, Consumer<Result<Boolean>> done) {
    updateAll(queue, new QueueMessage.SetRetries(queue, policy.map(QueueItem.Retries::of)), done);
  }

  private void updateAll(String queue, LeaderRequest<Ack> request, Consumer<Result<Boolean>> done) {
    requests.requestAll(queue, request).map(acks -> true).start(done);
  }

  public RingSchedules schedules(String queue) {
    return new RingSchedules(requests, queue);
  }

  /** Returns the partitions that this node leads, summed per queue and sorted by name. */
  public List<QueueStatus> queues() {
    return QueueStats.queues(leaders.map(QueueStats.Partition::of));
  }

  @Override
  public void health(HealthReport report) {
    QueueStats.health(leaders.map(QueueStats.Partition::of), config.maxDead(), report);
    reportHandlers(report);
  }

  /** Adds the findings about workers, which also apply to isolated queues. */
  public void reportHandlers(HealthReport report) {
    leaders.loaded().forEach(leader -> leader.reportHandlers(report));
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    metrics
        .counter("tasks.attempts.done", attempts.done())
        .counter("tasks.attempts.failed", attempts.failed());
  }

  @Override
  public Map<String, List<String>> resources(Predicate<String> isVisible) {
    Map<String, List<String>> names = new TreeMap<>();
    names.put(QUEUES, led(isVisible));
    List<String> suspended = suspended(isVisible);
    if (!suspended.isEmpty()) {
      names.put(SUSPENDED_QUEUES, suspended);
    }
    return names;
  }

  /** Returns the names of up to 200 queues of which this node leads a partition. */
  List<String> led(Predicate<String> isVisible) {
    return leaders.map(PartitionLeader::queue).stream()
        .filter(queue -> !queue.isEmpty() && isVisible.test(queue))
        .distinct()
        .sorted()
        .limit(MAX_LISTED_QUEUES)
        .toList();
  }

  /** Returns the queues that have a suspended partition here; its id if the name is unreadable. */
  private List<String> suspended(Predicate<String> isVisible) {
    return leaders.suspended().stream()
        .flatMap(items -> {
          Optional<String> name = new SuspendedPartition(items).queue();
          return isVisible.test(name.orElse(""))
              ? Stream.of(name.orElse(items.id().toString()))
              : Stream.empty();
        })
        .distinct()
        .limit(MAX_LISTED_QUEUES)
        .toList();
  }

  @Override
  public void checkInvariants() {
    leaders.loaded().forEach(PartitionLeader::checkInvariants);
  }
}
