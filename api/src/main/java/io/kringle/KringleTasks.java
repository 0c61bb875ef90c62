package io.kringle;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Task queues: work that is kept by a majority of replicas until it is done, and run again if a
 * node dies meanwhile.
 *
 * <p>All methods may be called from any thread, and return at once; stages fail as those of {@link
 * KringleStore} do.
 *
 * <p><b>Promise.</b> A task that was enqueued gets exactly one outcome: an attempt has succeeded,
 * all attempts have failed, or it was cancelled or has expired; only purging or deleting its queue
 * removes it without one. An attempt is counted before it begins, so a task that ends its process
 * is dead after its attempts. Two attempts of one task run at the same time only if the first one's
 * node was cut off, or if it takes longer than it may.
 *
 * <p>A queue exists as soon as it is named. Its name has 1 to 1 024 bytes of UTF-8.
 */
public interface KringleTasks {

  /**
   * Returns a queue with the type of its tasks. They are kept as JSON: the type is a record, or a
   * class that Jackson can read and write. {@code byte[]} is kept as it is.
   */
  <T> KringleQueue<T> queue(String name, Class<T> type);

  /** Returns all queues of the ring that have tasks or schedules, by their names. */
  CompletionStage<List<QueueStatus>> queues();
}
