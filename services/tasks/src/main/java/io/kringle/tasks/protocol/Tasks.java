package io.kringle.tasks.protocol;

import io.kringle.EnqueuedTask;
import io.kringle.Names;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.Schedules;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.TasksStats;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.internal.origin.BulkCall;
import io.kringle.tasks.internal.origin.Producer;
import io.kringle.tasks.internal.origin.ShardClient;
import io.kringle.tasks.internal.shard.QueueShard;
import io.kringle.tasks.internal.shard.ShardClocks;
import io.kringle.tasks.internal.worker.AttemptCounts;
import io.kringle.tasks.internal.worker.QueueWorker;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The task queues of one node: what it enqueues, what it works on, and the shards of queues that it
 * leads. The leader of a shard's collection hands its tasks out.
 *
 * <p>Used by one thread at a time, within steps of the node.
 */
public final class Tasks implements TaskQueues {
  private static final int MAX_NAMED = 200;

  /** For so long a node that stops tells its queues what came of their tasks. */
  private static final Duration FAREWELL = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final CollectionContext node;
  private final Producer enqueuing;
  private final ShardClient requests;
  private final RingSchedules schedules;

  private final AttemptCounts attempts = new AttemptCounts();

  /** The next session of work; what this life of the node is known by is in its upper half. */
  private long sessions;

  /** What this node works on, until nothing is left of it. */
  private final List<QueueWorker> work = new ArrayList<>();

  /** The shards that this node leads, as far as any node has asked about them. */
  private final LedCollections<QueueShard> shards;

  /** The task queues of the node that {@code ring} speaks for. */
  public Tasks(World world, Codec codec, RingView ring, ItemCollections collections) {
    this.node = new CollectionContext(world, codec, ring, collections);
    this.requests = new ShardClient(node);
    this.enqueuing = new Producer(node, requests);
    this.schedules = new RingSchedules(node, requests);

    ShardClocks clocks = new ShardClocks(collections);
    this.shards =
        new LedCollections<>(
            node,
            (collection, term) -> new QueueShard(node, collection, term, clocks, this::evict));
    collections.register(Shards.KIND, new Leader());
  }

  private void evict(QueueShard shard) {
    shards.evict(shard);
  }

  /** Answers for the shards that are led here. */
  private final class Leader implements ItemCollections.Handler {
    @Override
    public void onRequest(Id collection, Message request, Consumer<Message> answer) {
      Optional<ItemCollections.LeaderTerm> term = node.collections().term(collection);
      if (term.isPresent() && request instanceof TaskMessage ofTasks) {
        shards.of(collection, term.get()).asked(ofTasks, answer);
      }
    }

    @Override
    public void onLeadershipChanged() {
      shards.changed();
    }

    @Override
    public boolean hasDeadline(Arc range) {
      return shards.hasDeadline(range);
    }

    @Override
    public void onItemsFound(Id collection) {
      node.collections().term(collection).ifPresent(term -> shards.of(collection, term).found());
    }
  }

  @Override
  public void create(String queue, int partitions, Consumer<Result<Boolean>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
      return;
    }
    requests.one(
        queue,
        0,
        new TaskMessage.CreateQueue(queue, partitions),
        TaskMessage.CurrentLayout.class,
        result ->
            done.accept(
                result.then(current -> created(queue, partitions, current.layout().partitions()))));
  }

  private static Result<Boolean> created(String queue, int wanted, int actual) {
    String conflict =
        "queue '%s' already exists with %d partition%s; delete it first, or use another name";
    return wanted == actual
        ? Result.ok(true)
        : Result.failed(
            Failure.Kind.REFUSED, conflict.formatted(queue, actual, actual == 1 ? "" : "s"));
  }

  @Override
  public void enqueue(
      String queue, Bytes body, TaskOptions options, Consumer<Result<EnqueuedTask>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
    } else {
      Producer.checkSize(body)
          .ifPresentOrElse(
              tooLarge -> later(done, Result.failed(tooLarge)),
              () -> enqueuing.add(queue, body, options, done));
    }
  }

  @Override
  public void enqueueAll(
      String queue,
      List<TaskRequest<Bytes>> tasks,
      Consumer<Result<List<Result<EnqueuedTask>>>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
    } else {
      enqueuing.addAll(queue, tasks, done);
    }
  }

  private static <T> Result<T> wrong(String queue) {
    return Result.failed(
        Failure.Kind.INVALID, "the name of a queue " + Names.validate(queue).orElse("is a name"));
  }

  private <T> void later(Consumer<Result<T>> done, Result<T> result) {
    node.world().after(Duration.ZERO, () -> done.accept(result));
  }

  @Override
  public Work work(String queue, int concurrency, Performer performer) {
    if (!Names.isName(queue) || concurrency < 1) {
      throw new IllegalArgumentException("no work on " + queue + ", " + concurrency + " at once");
    }
    if (sessions == 0) {
      sessions = node.world().random().nextLong() << Integer.SIZE;
    }
    QueueWorker begun = new QueueWorker(node, queue, concurrency, performer, sessions++, attempts);
    work.removeIf(QueueWorker::isOver);
    work.add(begun);
    return begun;
  }

  /**
   * Ends all work, as this node is about to leave its ring: what it runs then runs elsewhere, but
   * for the tasks that have ended here.
   *
   * @param done called once, when the queues know of those, or the time for it is over
   */
  public void stop(Runnable done) {
    work.forEach(QueueWorker::stop);
    awaitEnd(node.world().now() + FAREWELL.toNanos(), done);
  }

  private void awaitEnd(long until, Runnable done) {
    if (node.world().now() >= until || work.stream().allMatch(QueueWorker::isOver)) {
      done.run();
    } else {
      node.world().after(POLL_INTERVAL, () -> awaitEnd(until, done));
    }
  }

  @Override
  public void find(String queue, String id, Consumer<Result<Optional<Status>>> done) {
    ask(
        queue,
        id,
        TaskMessage.Find::new,
        TaskMessage.Found.class,
        found -> found.task().map(task -> TaskLister.status(id, task)),
        Optional.empty(),
        done);
  }

  @Override
  public void list(
      String queue, TaskFilter kind, String after, int max, Consumer<Result<List<Status>>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
    } else if (!after.isEmpty() && Shards.of(after) < 0) {
      later(done, Result.failed(Failure.Kind.INVALID, "no task has the id " + after));
    } else {
      new TaskLister(requests, queue, kind, max, done).goOn(after);
    }
  }

  @Override
  public void cancel(String queue, String id, Consumer<Result<Boolean>> done) {
    manage(queue, id, false, done);
  }

  @Override
  public void retry(String queue, String id, Consumer<Result<Boolean>> done) {
    manage(queue, id, true, done);
  }

  @Override
  public void removeDead(String queue, String id, Consumer<Result<Boolean>> done) {
    ask(
        queue,
        id,
        TaskMessage.RemoveDead::new,
        TaskMessage.Managed.class,
        TaskMessage.Managed::isDone,
        false,
        done);
  }

  @Override
  public void bulk(String queue, BulkAction action, Consumer<Result<Long>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
    } else {
      new BulkCall(node, requests, queue, action, done).start();
    }
  }

  private void manage(String queue, String id, boolean retries, Consumer<Result<Boolean>> done) {
    ask(
        queue,
        id,
        inner -> new TaskMessage.Manage(inner, retries),
        TaskMessage.Managed.class,
        TaskMessage.Managed::isDone,
        false,
        done);
  }

  /** Asks the shard of a task; for what can be no task's id, the answer is {@code none}. */
  private <R extends TaskMessage, T> void ask(
      String queue,
      String id,
      Function<String, TaskMessage> request,
      Class<R> type,
      Function<R, T> value,
      T none,
      Consumer<Result<T>> done) {
    int shard = Shards.of(id);
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
    } else if (shard < 0) {
      later(done, Result.ok(none));
    } else {
      requests.one(
          queue,
          shard,
          request.apply(Shards.inner(id)),
          type,
          result -> done.accept(result.map(value)));
    }
  }

  @Override
  public void status(String queue, Consumer<Result<QueueStatus>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
      return;
    }
    requests.all(
        queue,
        new TaskMessage.CountTasks(),
        TaskMessage.TaskCounts.class,
        result -> done.accept(result.map(shards -> QueueStats.sum(queue, shards))));
  }

  @Override
  public void pause(String queue, boolean pauses, Consumer<Result<Boolean>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
      return;
    }
    requests.all(
        queue,
        new TaskMessage.Pause(queue, pauses),
        TaskMessage.Managed.class,
        result -> done.accept(result.map(shards -> true)));
  }

  @Override
  public void limit(String queue, QueueLimits limits, Consumer<Result<Boolean>> done) {
    if (!Names.isName(queue)) {
      later(done, wrong(queue));
      return;
    }
    requests.all(
        queue,
        new TaskMessage.Limit(queue, QueueLimitsConverter.inner(limits)),
        TaskMessage.Managed.class,
        result -> done.accept(result.map(shards -> true)));
  }

  @Override
  public Schedules schedules() {
    return schedules;
  }

  @Override
  public TasksStats stats() {
    return QueueStats.stats(shards.all(), attempts);
  }

  @Override
  public List<String> led() {
    return shards.all().stream()
        .map(QueueShard::queue)
        .filter(queue -> !queue.isEmpty())
        .distinct()
        .sorted()
        .limit(MAX_NAMED)
        .toList();
  }
}
