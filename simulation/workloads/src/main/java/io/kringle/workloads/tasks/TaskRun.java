package io.kringle.workloads.tasks;

import io.kringle.TaskContext;
import java.time.Instant;
import java.util.Optional;

/**
 * One attempt to run a task in a simulation, as its handler sees it.
 *
 * @param body unique among all queues, unless a schedule has added the task
 * @param time the time of day at which the task was due, if it has one
 */
record TaskRun(String body, String id, int attempt, Optional<Instant> time) {
  static TaskRun of(String body, TaskContext task) {
    return new TaskRun(body, task.key(), task.attempt(), task.time());
  }
}
