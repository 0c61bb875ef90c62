package io.kringle.tasks.protocol;

import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.tasks.TasksStats;
import io.kringle.tasks.internal.shard.QueueShard;
import io.kringle.tasks.internal.worker.AttemptCounts;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the shards of a queue say together. */
final class QueueStats {
  private static final long LONG_DUE = Duration.ofSeconds(30).toMillis();
  private static final int MAX_WARNINGS = 20;

  private QueueStats() {}

  static QueueStatus sum(String queue, List<TaskMessage.TaskCounts> shards) {
    long open = shards.stream().mapToLong(TaskMessage.TaskCounts::open).sum();
    long running = shards.stream().mapToLong(TaskMessage.TaskCounts::running).sum();
    long oldest = shards.stream().mapToLong(TaskMessage.TaskCounts::oldest).max().orElse(0);
    int nodes = (int) shards.stream().flatMap(each -> each.nodes().stream()).distinct().count();
    boolean isPaused = shards.stream().anyMatch(TaskMessage.TaskCounts::isPaused);
    long waiting = Math.max(0, open - running);
    return new QueueStatus(
        queue,
        shards.stream().mapToInt(TaskMessage.TaskCounts::partitions).max().orElse(1),
        waiting,
        running,
        shards.stream().mapToLong(TaskMessage.TaskCounts::dead).sum(),
        nodes,
        Duration.ofMillis(oldest),
        isPaused,
        limits(shards),
        reason(shards, waiting, oldest, nodes));
  }

  /** The same of shards that are led here, of any queues. */
  static TasksStats stats(Collection<QueueShard> shards, AttemptCounts attempts) {
    Map<String, List<TaskMessage.TaskCounts>> queues = new TreeMap<>();
    Set<String> warnings = new TreeSet<>();
    for (QueueShard shard : shards) {
      TaskMessage.TaskCounts survey = shard.survey();
      if (!shard.queue().isEmpty()) {
        queues.computeIfAbsent(shard.queue(), none -> new ArrayList<>()).add(survey);
      }
      String queue = "queue '" + shard.queue() + "' has ";
      if (survey.dead() > 0) {
        warnings.add(
            queue + "dead tasks: see 'task list --kind dead', then 'task retry' or 'task remove'");
      }
      if (survey.oldest() > LONG_DUE && survey.nodes().isEmpty() && !survey.isPaused()) {
        warnings.add(queue + "tasks that are due, and no node works on it");
      }
    }
    return new TasksStats(
        queues.entrySet().stream().map(each -> sum(each.getKey(), each.getValue())).toList(),
        attempts.done(),
        attempts.failed(),
        warnings.stream().limit(MAX_WARNINGS).toList());
  }

  /** What the first one that has limits says; while they are changed, not all have the same. */
  private static QueueLimits limits(List<TaskMessage.TaskCounts> shards) {
    return shards.stream()
        .flatMap(each -> each.limits().stream())
        .findFirst()
        .map(QueueLimitsConverter::outer)
        .orElse(QueueLimits.NONE);
  }

  private static String reason(
      List<TaskMessage.TaskCounts> shards, long waiting, long oldest, int nodes) {
    if (waiting == 0) {
      return "";
    }
    if (shards.stream().anyMatch(TaskMessage.TaskCounts::isPaused)) {
      return "the queue is paused";
    }
    if (oldest == 0) {
      return "no task is due yet";
    }
    if (nodes == 0) {
      return "no node works on the queue";
    }
    return shards.stream().anyMatch(TaskMessage.TaskCounts::isHeldBack)
        ? "as many have begun as the limits of the queue allow"
        : "all workers are busy, or their nodes lack capacity";
  }
}
