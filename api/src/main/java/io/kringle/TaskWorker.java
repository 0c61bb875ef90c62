package io.kringle;

/**
 * A handle to a worker that runs the tasks of a queue, or the steps of a saga. Closing it stops the
 * worker; running tasks continue. Thread-safe.
 *
 * <pre>{@code
 * TaskWorker worker = node.tasks().queue("mails", String.class).work(System.out::println);
 * worker.ended().exceptionally(failure -> {
 *   System.err.println("no more mail is sent: " + failure.getMessage());
 *   return null;
 * });
 * }</pre>
 */
public interface TaskWorker extends Registration {
  /**
   * Returns a stage that completes when the worker was closed and its handlers have returned. A
   * worker outlasts outages of the ring and restarts of its node.
   *
   * @return a stage that fails at once if the worker ends without being closed: with {@code
   *     PERMISSION_DENIED} if the token of a client does not permit the work, and with {@code
   *     CLOSED} if its node stops or fails
   */
  KringleFuture<Void> ended();
}
