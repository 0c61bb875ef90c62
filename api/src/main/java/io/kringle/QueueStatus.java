package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * The status of a queue, as reported by the leaders of its partitions.
 *
 * @param partitions the number of partitions; 1 unless the queue was created with more
 * @param waiting the number of tasks that are waiting to run
 * @param running the number of running tasks
 * @param dead the number of tasks that have no attempts left; they can be retried manually
 * @param nodes the number of nodes that have a worker for the queue
 * @param oldest the time for which the oldest waiting task has been due
 * @param isPaused whether the queue is paused
 * @param limits the concurrency and rate limits
 * @param retryPolicy the queue's retry policy; empty if the settings of the nodes apply
 * @param reason a human-readable reason why tasks are waiting; empty if no task is waiting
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
    Optional<RetryPolicy> retryPolicy,
    String reason) {}
