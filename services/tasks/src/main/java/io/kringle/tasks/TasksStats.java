package io.kringle.tasks;

import io.kringle.QueueStatus;
import java.util.List;

/**
 * The task queue metrics of one node.
 *
 * @param queues the partitions that this node leads, summed per queue and sorted by name
 * @param done the number of attempts that succeeded on this node
 * @param failed the number of attempts that failed on this node
 * @param warnings conditions that deserve an operator's attention
 */
public record TasksStats(List<QueueStatus> queues, long done, long failed, List<String> warnings) {
  public TasksStats {
    queues = List.copyOf(queues);
    warnings = List.copyOf(warnings);
  }
}
