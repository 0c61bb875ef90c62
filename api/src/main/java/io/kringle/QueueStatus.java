package io.kringle;

import java.time.Duration;

/**
 * A queue, as the leaders of its parts see it.
 *
 * @param partitions the number of partitions; 1 unless the queue was created with more
 * @param waiting tasks that no node runs at present
 * @param running tasks that one does
 * @param dead tasks without attempts left, which can be retried
 * @param nodes that work on the queue
 * @param oldest how long the first task has been due
 * @param isPaused whether no task begins until the queue is resumed
 * @param limits how many tasks may run and begin
 * @param reason the tasks wait, in words; empty if none waits
 */
public record QueueStatus(
    String name,
    int partitions,
    long waiting,
    long running,
    long dead,
    int nodes,
    Duration oldest,
    boolean isPaused,
    QueueLimits limits,
    String reason) {}
