package io.kringle;

/**
 * Thrown by a task's handler when further attempts cannot succeed. The task is dead immediately,
 * with the message as its reason, and can still be {@linkplain KringleQueue#retry retried} by hand.
 *
 * <pre>{@code
 * node.tasks().queue("mail", String.class).work(address -> {
 *   if (!address.contains("@")) {
 *     throw new NonRetryableException("not a mail address: " + address);
 *   }
 * });
 * }</pre>
 *
 * <p>The exception also takes effect as the failure of an asynchronous handler, and inside a {@code
 * CompletionException} or {@code ExecutionException}, but not as the cause of any other exception.
 * The node logs it only if it has a cause. Like any result, it is lost if the worker's node fails
 * before the queue has stored it; the task is then retried.
 */
public class NonRetryableException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with the reason why the task cannot succeed. */
  public NonRetryableException(String reason) {
    super(reason);
  }

  /** Creates an exception with a reason and a cause. */
  public NonRetryableException(String reason, Throwable cause) {
    super(reason, cause);
  }
}
