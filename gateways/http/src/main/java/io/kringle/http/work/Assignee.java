package io.kringle.http.work;

import io.kringle.common.HandlerProgress;
import io.kringle.http.model.EndedJson;
import io.kringle.http.route.ProblemException;

/**
 * What an event stream has handed to its client: calls, commands, tasks or messages. Thread-safe.
 */
public interface Assignee {
  /** Returns the maximum size of the body of a report. */
  int maxResultBytes();

  /** Rejects a kind of report that does not apply to this work, with {@link ProblemException}. */
  void check(ItemReport report);

  /**
   * Applies a checked report; false if nothing waits for it.
   *
   * @throws ProblemException if the result is rejected, which fails its item
   */
  boolean apply(ItemReport report);

  /** Whether a client that hands back an item goes on working, because it then gets fewer items. */
  default boolean staysAfterReturn() {
    return false;
  }

  /** Fails an item whose result was too large to be read, if a caller waits for it. */
  default void tooLarge(long number) {}

  /** Restarts the timeout of an item, if it has one; false if the item has ended. */
  boolean heartbeat(long number);

  /** Hands out no more work, and ends the stream once nothing waits for the client. Idempotent. */
  void retire(EndedJson reason);

  /** Takes all work back from a client that is gone. Idempotent. */
  void disconnect();

  /**
   * Returns whether the client finishes none of its work, as {@link HandlerProgress} defines that.
   */
  boolean isStalled();
}
