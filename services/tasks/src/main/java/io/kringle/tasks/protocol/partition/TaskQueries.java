package io.kringle.tasks.protocol.partition;

import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Reports the status of the tasks in a queue partition, and why they are waiting. */
record TaskQueries(PartitionState partition, TaskDispatcher dispatch) {

  /** Appended to a key, gives a lower bound for the keys after it. */
  private static final String NEXT = "0";

  QueueMessage.TaskCounts counts() {
    return new QueueMessage.TaskCounts(
        partition.metadata().open(),
        partition.attempts.size(),
        partition.dead.count(),
        dispatch.nodes(),
        Math.max(0, -partition.fairQueue.untilDue().orElse(0L)),
        partition.metadata().isPaused(),
        partition.metadata().limits(),
        isLimited(),
        partition.metadata().layout().partitions(),
        partition.metadata().retries());
  }

  /** Lists tasks in key order. Returns none after a malformed id. */
  List<TaskMessage.TaskInfo> list(TaskMessage.ListTasks request) {
    return list(request, this::open);
  }

  /** Makes the dry run of {@link #list}. It must not read the partition's clock, which may move. */
  void prefetch(TaskMessage.ListTasks request) {
    list(request, (position, task) -> info(task, TaskState.WAITING, 0, ""));
  }

  private List<TaskMessage.TaskInfo> list(
      TaskMessage.ListTasks request,
      BiFunction<String, TaskItem.OpenTask, TaskMessage.TaskInfo> describeOpen) {
    String after = request.after();
    if (!after.isEmpty() && !Partitions.isLocalId(after)) {
      return List.of();
    }
    return switch (request.kind()) {
      case OPEN -> open(request, describeOpen);
      case ENDED ->
          page(TaskItem.TaskOutcome.class, PartitionKeys.OUTCOME, after, request)
              .map(found -> ended(found.key().substring(1), found.item(), Optional.empty()))
              .toList();
      case DEAD ->
          page(TaskItem.OpenTask.class, PartitionKeys.DEAD_TASK, after, request)
              .map(found -> dead(found.item()).withoutBody())
              .toList();
    };
  }

  /** Lists the queued and running tasks, and then the followers in lanes. */
  private List<TaskMessage.TaskInfo> open(
      TaskMessage.ListTasks request,
      BiFunction<String, TaskItem.OpenTask, TaskMessage.TaskInfo> describe) {
    Optional<String> behind =
        partition.lanes.behind(request.after()).map(found -> found.key().substring(1));
    List<TaskMessage.TaskInfo> listed = new ArrayList<>();
    if (behind.isEmpty()) {
      String after = partition.positionOf(request.after()).orElse(request.after());
      page(TaskItem.OpenTask.class, PartitionKeys.TASK, after, request)
          .map(found -> describe.apply(found.key().substring(1), found.item()).withoutBody())
          .forEach(listed::add);
    }
    page(TaskItem.OpenTask.class, PartitionKeys.FOLLOWER, behind.orElse(""), request)
        .limit(request.max() - listed.size())
        .map(found -> behind(found.item()).withoutBody())
        .forEach(listed::add);
    return listed;
  }

  private <T extends TaskItem> Stream<CollectionView.Found<T>> page(
      Class<T> type, String prefix, String after, TaskMessage.ListTasks request) {
    String from = after.isEmpty() ? prefix : prefix + after + NEXT;
    int max = Math.min(request.max(), KringleQueue.MAX_PAGE_SIZE);
    return partition.items.stream(type, prefix, from, max);
  }

  Optional<TaskMessage.TaskInfo> find(String id) {
    return partition
        .positionOf(id)
        .flatMap(position -> partition.taskAt(position).map(task -> open(position, task)))
        .or(() -> partition.lanes.behind(id).map(found -> behind(found.item())))
        .or(() -> partition.outcome(id).map(outcome -> ended(id, outcome, output(id))))
        .or(() -> partition.deadTask(id).map(TaskQueries::dead));
  }

  private Optional<Bytes> output(String id) {
    return partition
        .items
        .find(TaskItem.Output.class, PartitionKeys.OUTPUT + id)
        .map(TaskItem.Output::result);
  }

  private TaskMessage.TaskInfo open(String position, TaskItem.OpenTask task) {
    PartitionState.Running attempt = partition.attempts.get(task.id());
    if (attempt == null && partition.isLate(position, task)) {
      // The expiry is not committed yet.
      return info(task, TaskState.EXPIRED, 0, TaskCompleter.EXPIRED_REASON).withoutBody();
    }
    return attempt == null
        ? info(task, TaskState.WAITING, task.attempt(), waitReason(position, task))
        : running(task, attempt.claim());
  }

  private TaskMessage.TaskInfo running(TaskItem.OpenTask task, TaskItem.Claim claim) {
    String worker = partition.workerNames.of(claim);
    return info(task, TaskState.RUNNING, claim.attempt(), "running on " + worker).on(worker);
  }

  private TaskMessage.TaskInfo behind(TaskItem.OpenTask task) {
    String first = partition.externalId(partition.lanes.first(task));
    String reason = "waiting in lane '" + task.task().lane() + "' behind task " + first;
    return info(task, TaskState.WAITING, task.attempt(), reason);
  }

  private static TaskMessage.TaskInfo info(
      TaskItem.OpenTask task, TaskState state, int attempt, String reason) {
    return new TaskMessage.TaskInfo(
        task.id(),
        state,
        attempt,
        task.task().attempts(),
        reason,
        Optional.empty(),
        Optional.of(task.task().body()),
        Envelope.withoutPayload(task.task().body()),
        task.history());
  }

  private String waitReason(String position, TaskItem.OpenTask task) {
    long untilDue = partition.untilDue(position);
    String waits =
        untilDue > 0
            ? "due in " + brief(Duration.ofMillis(untilDue))
            : partition.metadata().isPaused()
                ? "the queue is paused"
                : dispatch.hasWorkers() ? notRunningReason() : TaskMessage.NO_WORKERS;
    return task.lastFailure().isEmpty()
        ? waits
        : waits + "; the last attempt failed: " + task.lastFailure();
  }

  /** Returns the reason why a schedule is not enqueuing a task now. */
  String waitReason(TaskItem.ScheduleState schedule, long untilNext) {
    if (schedule.isPaused() || schedule.next() == 0) {
      return schedule.isPaused()
          ? "the schedule is paused"
          : "the schedule has no further occurrences";
    }
    Optional<Failure> full = partition.dead.refusal();
    if (full.isPresent()) {
      return full.get().message();
    }
    String last = schedule.lastTask();
    return Optional.of(last)
        .filter(id -> !id.isEmpty())
        .flatMap(partition::positionOf)
        .filter(open -> !schedule.overlaps())
        .flatMap(open -> find(last))
        .map(task ->
            "%s until task %s finishes: %s"
                .formatted(
                    untilNext <= 0 ? "the next occurrence is delayed" : "occurrences are skipped",
                    partition.externalId(last),
                    task.reason()))
        .orElseGet(() -> "due in " + brief(Duration.ofMillis(Math.max(0, untilNext))));
  }

  private boolean isLimited() {
    return new DispatchLimiter(partition).available() == 0;
  }

  private String notRunningReason() {
    return isLimited()
        ? "the queue's concurrency or rate limit is reached"
        : "all workers are busy, or their nodes lack capacity";
  }

  /** Formats a duration such as 3h2m1.5s or 12 days. */
  private static String brief(Duration time) {
    return time.toDays() > 2
        ? time.toDays() + " days"
        : time.toString().substring(2).toLowerCase(Locale.ROOT);
  }

  private static TaskMessage.TaskInfo ended(
      String id, TaskItem.TaskOutcome end, Optional<Bytes> output) {
    return new TaskMessage.TaskInfo(
        id,
        end.state(),
        end.attempt(),
        end.attempts(),
        end.reason(),
        output,
        Optional.empty(),
        Bytes.EMPTY,
        end.history());
  }

  private static TaskMessage.TaskInfo dead(TaskItem.OpenTask task) {
    return info(task, TaskState.DEAD, task.attempt(), task.lastFailure());
  }
}
