package io.kringle.tasks.protocol;

import io.kringle.Finding;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.node.spi.HealthReport;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage.TaskCounts;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.partition.PartitionLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Aggregates the statistics of partitions into the status of their queue. */
final class QueueStats {
  private static final long OVERDUE_MILLIS = Duration.ofSeconds(30).toMillis();

  private static final String REMEDY =
      ": see 'task list --state dead', then 'task retry' or 'task remove'";

  private QueueStats() {}

  static QueueStatus sum(String queue, List<TaskCounts> partitions) {
    long open = partitions.stream().mapToLong(TaskCounts::open).sum();
    long running = partitions.stream().mapToLong(TaskCounts::running).sum();
    long oldest = partitions.stream().mapToLong(TaskCounts::oldest).max().orElse(0);
    int nodes = (int) partitions.stream().flatMap(each -> each.nodes().stream()).distinct().count();
    boolean isPaused = partitions.stream().anyMatch(TaskCounts::isPaused);
    long waiting = Math.max(0, open - running);
    return new QueueStatus(
        queue,
        partitions.stream().mapToInt(TaskCounts::partitions).max().orElse(1),
        waiting,
        running,
        partitions.stream().mapToLong(TaskCounts::dead).sum(),
        nodes,
        Duration.ofMillis(oldest),
        isPaused,
        limits(partitions),
        partitions.stream()
            .flatMap(each -> each.retries().stream())
            .findFirst()
            .map(QueueItem.Retries::toApi),
        reason(partitions, waiting, oldest, nodes));
  }

  /** The counts of a partition that this node leads. */
  record Partition(String queue, TaskCounts counts) {
    /** Converts the counts once, so that an invalid value fails only its own partition. */
    static Partition of(PartitionLeader leader) {
      TaskCounts counts = leader.counts();
      return new Partition(sum(leader.queue(), List.of(counts)).name(), counts);
    }
  }

  static List<QueueStatus> queues(List<Partition> partitions) {
    Map<String, List<TaskCounts>> queues = new TreeMap<>();
    for (Partition each : partitions) {
      if (!each.queue().isEmpty()) {
        queues.computeIfAbsent(each.queue(), none -> new ArrayList<>()).add(each.counts());
      }
    }
    return queues.entrySet().stream().map(each -> sum(each.getKey(), each.getValue())).toList();
  }

  /** Reports the conditions that last until someone acts. */
  static void health(List<Partition> partitions, int maxDead, HealthReport report) {
    Set<String> nearQuota = new TreeSet<>();
    Set<String> dead = new TreeSet<>();
    Set<String> idle = new TreeSet<>();
    for (Partition each : partitions) {
      TaskCounts counts = each.counts();
      String queue = "queue '" + each.queue() + "' has ";
      if (counts.dead() >= maxDead) {
        nearQuota.add(
            queue
                + "reached its quota of "
                + maxDead
                + " dead tasks, and refuses new tasks"
                + REMEDY);
      } else if (2 * counts.dead() >= maxDead) {
        nearQuota.add(
            queue
                + "used half or more of its quota of "
                + maxDead
                + " dead tasks, at which it refuses new tasks"
                + REMEDY);
      } else if (counts.dead() > 0) {
        dead.add(queue + "dead tasks" + REMEDY);
      }
      if (counts.oldest() > OVERDUE_MILLIS && counts.nodes().isEmpty() && !counts.isPaused()) {
        idle.add(queue + "due tasks but no workers: start one, or pause the queue");
      }
    }
    // Apart from the others, so that the limit of similar lines cannot hide them.
    report.actions(Finding.TASKS_DEAD, List.copyOf(nearQuota), "queue list");
    report.actions(Finding.TASKS_DEAD, List.copyOf(dead), "queue list");
    report.actions(Finding.TASKS_WITHOUT_WORKERS, List.copyOf(idle), "queue list");
  }

  /** Returns the first limits found. Partitions can differ while the limits are being changed. */
  private static QueueLimits limits(List<TaskCounts> partitions) {
    return partitions.stream()
        .flatMap(each -> each.limits().stream())
        .findFirst()
        .map(QueueItem.Limits::toApi)
        .orElse(QueueLimits.NONE);
  }

  private static String reason(List<TaskCounts> partitions, long waiting, long oldest, int nodes) {
    if (waiting == 0) {
      return "";
    }
    if (partitions.stream().anyMatch(TaskCounts::isPaused)) {
      return "the queue is paused";
    }
    if (oldest == 0) {
      return "no task is due yet";
    }
    if (nodes == 0) {
      return TaskMessage.NO_WORKERS;
    }
    return partitions.stream().anyMatch(TaskCounts::isLimited)
        ? "the queue's concurrency or rate limit is reached"
        : "all workers are busy, or their nodes lack capacity";
  }
}
