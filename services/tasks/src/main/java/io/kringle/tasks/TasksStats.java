package io.kringle.tasks;

import io.kringle.QueueStatus;
import java.util.List;

/**
 * The tasks of the partitions that a node leads, and its own attempts.
 *
 * @param queues by their names, each as far as it is led here
 * @param done attempts that have succeeded at this node
 * @param failed attempts that have not
 * @param warnings what an operator should tick into, in words
 */
public record TasksStats(List<QueueStatus> queues, long done, long failed, List<String> warnings) {
  /** Copies the lists. */
  public TasksStats {
    queues = List.copyOf(queues);
    warnings = List.copyOf(warnings);
  }
}
