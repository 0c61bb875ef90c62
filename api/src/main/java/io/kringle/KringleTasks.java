package io.kringle;

import java.util.List;

/**
 * Durable task queues. A task is stored on a majority of replicas until it completes, and is
 * retried if the node that runs it fails.
 *
 * <pre>{@code
 * KringleQueue<String> thumbnails = node.tasks().queue("thumbnails", String.class);
 * thumbnails.work(image -> System.out.println("scaling " + image));
 * thumbnails.enqueue("lake.png").await();
 * }</pre>
 *
 * <p>All methods are thread-safe and return immediately. Stages fail as described for {@link
 * KringleStore}.
 *
 * <p><b>Guarantees.</b> Every enqueued task gets exactly one outcome: an attempt succeeded, all
 * attempts failed, the task was cancelled, or it expired. Only purging or deleting the queue
 * removes a task without an outcome. An attempt is counted before it starts, so a task that crashes
 * its worker's process still runs out of attempts. Two attempts of a task overlap only if the node
 * of the first attempt is disconnected, or if that attempt exceeds its timeout.
 *
 * <p>A queue is created on first use. Its name is 1 to 1 024 bytes of UTF-8.
 */
public interface KringleTasks {

  /**
   * Returns the queue with the given name. The node's {@link KringleCodec} converts the tasks, by
   * default to JSON. A {@code byte[]} is stored unchanged.
   */
  <T> KringleQueue<T> queue(String name, Class<T> type);

  /**
   * Returns the status of every queue in the ring that has tasks or schedules, sorted by name.
   * Fails with {@code UNAVAILABLE} if a key range has lost most of its replicas. In a ring of more
   * than 100 nodes, a new queue may be missing for the {@linkplain MemberList#pollInterval poll
   * interval}.
   */
  KringleFuture<List<QueueStatus>> queues();
}
