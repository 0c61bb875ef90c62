package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.internal.RunTimeEstimate;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What is known of a shard in one term: its items, the tasks that wait, and those that are being
 * run. It decides nothing: {@link EnqueueHandler}, {@link TaskDispatcher} and {@link TaskCompleter}
 * do, and change it.
 *
 * <p>Invariants: a task without an outcome lies at its place; it is among the {@link #attempts}, or
 * waits in a line, and never both. Only one that stands behind another in its lane does neither.
 */
final class Shard implements TenantQueue.Source {
  /** Beyond this number of lines in memory, further tenants share lines and so their turns. */
  private static final int MAX_LINES = 16_384;

  final CollectionContext node;
  final Id collection;
  final CollectionView items;
  final FairQueue lines = new FairQueue(this);
  final RunTimeEstimate pace = new RunTimeEstimate();
  final Lanes lanes;

  /** Attempts that have not ended, by the ids of their tasks. */
  final Map<String, Attempt> attempts = new LinkedHashMap<>();

  private final Set<String> claimed = new TreeSet<>();

  /** Counts the changes that put an existing task into a line; a {@link Purge} watches it. */
  long requeues;

  private TaskItem.Job job = TaskItem.Job.NONE;

  /** Stays set after the deletion: this state is discarded then. */
  private boolean isDeleting;

  private long sequence;
  private TaskItem.Tally tally;

  private final ShardClocks.Clock clock;

  /** A task that is being run, and by which node. */
  record Attempt(TaskItem.Waiting task, TaskItem.Claim claim) {
    String place() {
      return claim.place();
    }
  }

  /** Reads what is being run, and finds the lines. */
  Shard(CollectionContext node, Id collection, ShardClocks clocks) {
    this.node = node;
    this.collection = collection;
    this.items = new CollectionView(node, collection);
    this.lanes = new Lanes(items);

    for (CollectionView.Found<TaskItem.Claim> found :
        items.from(TaskItem.Claim.class, ShardKeys.CLAIM, ShardKeys.CLAIM, Integer.MAX_VALUE)) {
      TaskItem.Claim claim = found.item();
      items
          .find(TaskItem.Waiting.class, ShardKeys.TASK + claim.place())
          .ifPresent(task -> begun(new Attempt(task, claim)));
    }
    this.tally = items.find(TaskItem.Tally.class, ShardKeys.TALLY).orElse(TaskItem.Tally.NONE);
    discoverLines();
    this.sequence = tally.sequence();
    this.clock = clocks.begin(collection, tally);
  }

  private void discoverLines() {
    if (tally.open() == 0) {
      return; // Avoids a scan across the deleted rows of a backlog.
    }
    String from = ShardKeys.TASK;
    List<CollectionView.Found<TaskItem.Waiting>> first = waiting(from, 1);
    while (!first.isEmpty()) {
      String place = first.get(0).key().substring(1);
      lines.discovered(place);
      first = waiting(ShardKeys.TASK + ShardKeys.line(place) + "~", 1);
    }
  }

  private List<CollectionView.Found<TaskItem.Waiting>> waiting(String from, int max) {
    return items.from(TaskItem.Waiting.class, ShardKeys.TASK, from, max);
  }

  @Override
  public List<CollectionView.Found<TaskItem.Waiting>> read(String from, int max) {
    return items
        .from(
            TaskItem.Waiting.class,
            ShardKeys.TASK + ShardKeys.line(from),
            ShardKeys.TASK + from,
            max)
        .stream()
        .map(found -> new CollectionView.Found<>(found.key().substring(1), found.item()))
        .toList();
  }

  @Override
  public boolean isClaimed(String place) {
    return claimed.contains(place);
  }

  @Override
  public long untilDue(String place) {
    long now = ShardKeys.isByDate(place) ? node.world().wallClock() : now();
    return ShardKeys.due(place) - now;
  }

  @Override
  public int lines() {
    return lines.size();
  }

  /** What holds for all of it. */
  TaskItem.Tally tally() {
    return tally;
  }

  /**
   * Changes items; {@link #tally} goes along.
   *
   * @param more how many tasks without an outcome there are more; less than 0: fewer
   * @return why it was refused
   */
  Optional<Failure> change(CollectionView.WriteBatch draft, int more) {
    return change(draft, tally.more(more));
  }

  /** The same, with another tally. */
  Optional<Failure> change(CollectionView.WriteBatch draft, TaskItem.Tally changed) {
    TaskItem.Tally next = clock.stamp(changed.withSequence(sequence));
    if (!next.equals(clock.stored())) {
      draft.put(ShardKeys.TALLY, next);
    }
    Optional<Failure> refusal = items.change(draft);
    if (refusal.isEmpty()) {
      tally = next;
      clock.store(next);
    }
    return refusal;
  }

  /** A node calls the queue by its name, which an item collection does not tell. */
  void named(String queue) {
    tally = tally.named(queue);
  }

  /** The time of the shard, in milliseconds. */
  long now() {
    return clock.now();
  }

  /** Writes down that the clock of the arc went back, so that the next leader knows. */
  void keepTime() {
    if (!tally.queue().isEmpty() && clock.stamp(tally).ahead() != tally.ahead()) {
      // If that is refused, the next look tries again.
      change(items.draft(), 0);
    }
  }

  /** A place that no other task has had, due by the clock of the arc. */
  String newPlace(TaskMessage.NewTask task, long due) {
    return place(task, false, due);
  }

  private String place(TaskMessage.NewTask task, boolean isByDate, long due) {
    String own = ShardKeys.line(task, isByDate, false);
    boolean overflows = lines.size() >= MAX_LINES && !lines.contains(own);
    return ShardKeys.of(overflows ? ShardKeys.line(task, isByDate, true) : own, due, sequence++);
  }

  /** Returns the id by which callers know a task of this shard. */
  String outerId(String id) {
    return Shards.outer(Shards.ofCollection(tally.queue(), collection), id);
  }

  /**
   * The same, for the first attempt. A task for a time of day lies by that time, though it be long
   * over: the clock that says so may be ahead, and the next leader's is not. A delay counts from
   * the end of the present millisecond.
   */
  String firstPlace(TaskMessage.NewTask task) {
    return task.at() == 0
        ? newPlace(task, now() + task.delay() + Long.signum(task.delay()))
        : place(task, true, task.at());
  }

  /** Whether a task has not begun in time, by the clock that it is due by. */
  boolean isLate(String place, TaskItem.Waiting task) {
    return untilExpiry(place, task).filter(millis -> millis <= 0).isPresent();
  }

  /** Returns the milliseconds left for a task to begin; empty if there is no such limit. */
  Optional<Long> untilExpiry(String place, TaskItem.Waiting task) {
    if (task.expires() == 0 || task.attempt() != 0) {
      return Optional.empty();
    }
    return Optional.of(
        ShardKeys.isByDate(place)
            ? untilDue(place) + task.task().expireAfter()
            : task.expires() - now());
  }

  /** An attempt was decided, or is about to be. */
  void begun(Attempt attempt) {
    attempts.put(attempt.task().id(), attempt);
    claimed.add(attempt.place());
  }

  /** An attempt is over. */
  void ended(String id) {
    Attempt attempt = attempts.remove(id);
    if (attempt != null) {
      claimed.remove(attempt.place());
    }
  }

  /** The task with an id, if it has no outcome; also one that stands behind another. */
  Optional<TaskItem.Waiting> waiting(String id) {
    return placeOf(id)
        .flatMap(place -> items.find(TaskItem.Waiting.class, ShardKeys.TASK + place))
        .or(() -> lanes.behind(id).map(CollectionView.Found::item));
  }

  /** Where the task with an id lies, if it has no outcome. */
  Optional<String> placeOf(String id) {
    String place =
        items
            .find(TaskItem.Pointer.class, ShardKeys.MOVED + id)
            .map(TaskItem.Pointer::to)
            .orElse(id);
    return items.find(TaskItem.Waiting.class, ShardKeys.TASK + place).map(task -> place);
  }

  long sequence() {
    return sequence;
  }

  /** Replaces the lines by those on the collection, after many tasks were removed. */
  void reloadLines() {
    lines.clear();
    discoverLines();
  }

  /** Returns the latest bulk job. */
  TaskItem.Job job() {
    return job;
  }

  /** Reads the job, after a change that may have included it. */
  void reloadJob() {
    job = items.find(TaskItem.Job.class, ShardKeys.JOB).orElse(TaskItem.Job.NONE);
    if (!isDeleting && isRunning(BulkAction.DELETE)) {
      isDeleting = true;
      // Workers learn from their next response that these attempts are revoked.
      attempts.clear();
      claimed.clear();
      lines.clear();
    }
  }

  boolean isRunning(BulkAction action) {
    return !job.isDone() && job.action() == action;
  }

  boolean isDeleting() {
    return isDeleting;
  }

  /** Returns whether no attempt may start now. */
  boolean isSuspended() {
    return tally.isPaused() || isDeleting || isRunning(BulkAction.PURGE);
  }

  /** Returns the response to a request that conflicts with a purge or a deletion. */
  TaskMessage.NotNow busy() {
    String state = isDeleting ? "deleted" : "purged";
    return new TaskMessage.NotNow(
        Failure.Kind.UNAVAILABLE, "the queue is being " + state + "; try again");
  }
}
