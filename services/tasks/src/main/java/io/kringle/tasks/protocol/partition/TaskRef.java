package io.kringle.tasks.protocol.partition;

import io.kringle.tasks.messages.TaskItem.OpenTask;
import java.util.Optional;

/**
 * Stands for a stored task in a leader's memory. A large task is read again when it is needed.
 *
 * @param bytes the size of the task
 * @param copy the task, if it is small
 */
record TaskRef(long bytes, Optional<OpenTask> copy) {
  private static final int MAX_COPY_BYTES = 1_024;

  /** The assumed heap of a reference with its map entry and position, and of a task's objects. */
  private static final int OWN_BYTES = 160;

  private static final int TASK_BYTES = 320;

  static TaskRef of(OpenTask task) {
    long bytes = task.bytes();
    return new TaskRef(bytes, bytes <= MAX_COPY_BYTES ? Optional.of(task) : Optional.empty());
  }

  long heapBytes() {
    return OWN_BYTES + (copy.isPresent() ? TASK_BYTES + bytes : 0);
  }
}
