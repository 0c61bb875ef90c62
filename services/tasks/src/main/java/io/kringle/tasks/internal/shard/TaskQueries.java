package io.kringle.tasks.internal.shard;

import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Bytes;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells what is known of tasks, and why they wait. */
final class TaskQueries {
  /** Follows a key at once, as no key ends so. */
  private static final String NEXT = "0";

  private final Shard shard;

  private final TaskDispatcher dispatch;
  private final TaskCompleter endings;

  TaskQueries(Shard shard, TaskDispatcher dispatch, TaskCompleter endings) {
    this.shard = shard;

    this.dispatch = dispatch;
    this.endings = endings;
  }

  /** What waits and is run. */
  TaskMessage.TaskCounts survey() {
    return new TaskMessage.TaskCounts(
        shard.tally().open(),
        shard.attempts.size(),
        endings.dead(),
        dispatch.nodes(),
        Math.max(0, -shard.lines.untilDue().orElse(0L)),
        shard.tally().isPaused(),
        shard.tally().limits(),
        isLimited(),
        shard.tally().layout().partitions());
  }

  /** Tasks of a kind, in the order in which they lie here; none behind what is no task's id. */
  List<TaskMessage.Described> list(TaskMessage.ListTasks request) {
    String after = request.after();
    if (!after.isEmpty() && !Shards.isInner(after)) {
      return List.of();
    }
    List<TaskMessage.Described> tasks =
        switch (request.kind()) {
          case OPEN -> open(request);
          case ENDED ->
              page(TaskItem.Ended.class, ShardKeys.ENDED, after, request)
                  .map(found -> ended(found.key().substring(1), found.item(), Optional.empty()))
                  .toList();
          case DEAD ->
              page(TaskItem.Waiting.class, ShardKeys.GIVEN_UP, after, request)
                  .map(found -> dead(found.item()))
                  .toList();
        };
    return tasks.stream().map(TaskMessage.Described::withoutBody).toList();
  }

  /** Those that wait or are run, and then those that stand behind others in their lanes. */
  private List<TaskMessage.Described> open(TaskMessage.ListTasks request) {
    Optional<String> behind =
        shard.lanes.behind(request.after()).map(found -> found.key().substring(1));
    List<TaskMessage.Described> listed = new ArrayList<>();
    if (behind.isEmpty()) {
      String after = shard.placeOf(request.after()).orElse(request.after());
      page(TaskItem.Waiting.class, ShardKeys.TASK, after, request)
          .map(found -> open(found.key().substring(1), found.item()))
          .forEach(listed::add);
    }
    page(TaskItem.Waiting.class, ShardKeys.STANDS, behind.orElse(""), request)
        .limit(request.max() - listed.size())
        .map(found -> behind(found.item()))
        .forEach(listed::add);
    return listed;
  }

  private <T extends TaskItem> Stream<CollectionView.Found<T>> page(
      Class<T> type, String prefix, String after, TaskMessage.ListTasks request) {
    String from = after.isEmpty() ? prefix : prefix + after + NEXT;
    int max = Math.min(request.max(), KringleQueue.MAX_PAGE_SIZE);
    return shard.items.from(type, prefix, from, max).stream();
  }

  /** What is known of a task; empty: nothing is. */
  Optional<TaskMessage.Described> find(String id) {
    return shard
        .placeOf(id)
        .flatMap(
            place ->
                shard
                    .items
                    .find(TaskItem.Waiting.class, ShardKeys.TASK + place)
                    .map(task -> open(place, task)))
        .or(() -> shard.lanes.behind(id).map(found -> behind(found.item())))
        .or(
            () ->
                shard
                    .items
                    .find(TaskItem.Ended.class, ShardKeys.ENDED + id)
                    .map(end -> ended(id, end, output(id))))
        .or(
            () ->
                shard
                    .items
                    .find(TaskItem.Waiting.class, ShardKeys.GIVEN_UP + id)
                    .map(TaskQueries::dead));
  }

  private Optional<Bytes> output(String id) {
    return shard
        .items
        .find(TaskItem.Output.class, ShardKeys.OUTPUT + id)
        .map(TaskItem.Output::result);
  }

  private TaskMessage.Described open(String place, TaskItem.Waiting task) {
    Shard.Attempt attempt = shard.attempts.get(task.id());
    if (attempt == null && shard.isLate(place, task)) {
      // Without a worker that is decided only when another task wants its unique key.
      return told(task, TaskState.EXPIRED, 0, TaskCompleter.LATE).withoutBody();
    }
    return attempt == null
        ? told(task, TaskState.WAITING, task.attempt(), whyWaits(place, task))
        : told(
            task,
            TaskState.RUNNING,
            attempt.claim().attempt(),
            "it runs at node " + attempt.claim().node().brief());
  }

  private TaskMessage.Described behind(TaskItem.Waiting task) {
    String first = shard.outerId(shard.lanes.first(task));
    String reason = "in lane '" + task.task().lane() + "' it comes after " + first;
    return told(task, TaskState.WAITING, task.attempt(), reason);
  }

  private static TaskMessage.Described told(
      TaskItem.Waiting task, TaskState state, int attempt, String reason) {
    return new TaskMessage.Described(
        task.id(),
        state,
        attempt,
        task.task().attempts(),
        reason,
        Optional.empty(),
        Optional.of(task.task().body()));
  }

  private String whyWaits(String place, TaskItem.Waiting task) {
    long untilDue = shard.untilDue(place);
    String waits =
        untilDue > 0
            ? "it is due in " + brief(Duration.ofMillis(untilDue))
            : shard.tally().isPaused()
                ? "the queue is paused"
                : dispatch.hasWorkers() ? whyNotRun() : "no node works on this queue";
    return task.why().isEmpty() ? waits : waits + "; the last attempt failed: " + task.why();
  }

  /** Why a schedule adds no task now; its next time is in so many milliseconds. */
  String whyWaits(TaskItem.Recurring schedule, long untilNext) {
    if (schedule.isPaused() || schedule.next() == 0) {
      return schedule.isPaused() ? "it waits to be resumed" : "its last time is over";
    }
    String last = schedule.lastTask();
    return shard
        .placeOf(last)
        .filter(open -> !schedule.overlaps())
        .flatMap(open -> find(last))
        .map(
            task ->
                "%s until task %s has its outcome: %s"
                    .formatted(
                        untilNext <= 0 ? "the next time waits" : "times are left out",
                        shard.outerId(last),
                        task.reason()))
        .orElseGet(() -> "it is due in " + brief(Duration.ofMillis(Math.max(0, untilNext))));
  }

  private boolean isLimited() {
    return new Limiter(shard).available() == 0;
  }

  private String whyNotRun() {
    return isLimited()
        ? "as many have begun as the limits of the queue allow"
        : "all workers are busy, or their nodes lack capacity";
  }

  /** Such as 3h2m1.5s, or 12 days. */
  private static String brief(Duration time) {
    return time.toDays() > 2
        ? time.toDays() + " days"
        : time.toString().substring(2).toLowerCase(Locale.ROOT);
  }

  private static TaskMessage.Described ended(
      String id, TaskItem.Ended end, Optional<Bytes> output) {
    return new TaskMessage.Described(
        id, end.state(), end.attempt(), end.attempts(), end.why(), output, Optional.empty());
  }

  private static TaskMessage.Described dead(TaskItem.Waiting task) {
    return told(task, TaskState.DEAD, task.attempt(), task.why());
  }
}
