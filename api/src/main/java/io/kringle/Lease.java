package io.kringle;

import java.time.Duration;

/**
 * The exclusive right to a name or to a resource of a pool, which the node renews until it is
 * closed or lost. Thread-safe; no method blocks.
 *
 * <p>While {@link #isValid} is true, no other holder has the lease, provided that the rates of the
 * nodes' clocks differ by less than an eighth. A thread can still be paused between that check and
 * its next action, so let the protected resource check the {@link #token}, as {@link
 * KringleStore#guardedBy(Lease)} does.
 */
public interface Lease extends AutoCloseable {

  /** Returns the name of the lease, or of its pool. */
  String name();

  /** Returns the leased resource of the pool; without a pool, the name of the lease. */
  String resource();

  /**
   * Returns the fencing token: a positive number that is greater than the token of every earlier
   * holder. Tokens are not consecutive, and those of different leases or pools are unrelated.
   */
  long token();

  /**
   * Returns whether the lease is held now. The method reads the clock, so it is accurate right
   * after a pause of the process. Once false, it stays false.
   */
  boolean isValid();

  /** Returns how long the lease stays valid if no further renewal succeeds; zero if invalid. */
  Duration remaining();

  /**
   * Runs an action once, on a handler thread, when the lease is lost: it could not be renewed in
   * time, was revoked, or the node stops. The action starts at once if the lease is already lost,
   * and never if the holder released a valid lease. Unless this process is paused, the action is
   * started before another holder can be granted the lease. A stopping node waits two seconds for
   * the action; if it has not returned by then, the lease is not released, but expires.
   */
  default void onLost(Runnable action) {
    onExpiring(Duration.ZERO, action);
  }

  /**
   * Like {@link #onLost}, but runs the action as soon as no more than {@code notice} {@linkplain
   * #remaining remains}. The holder then has that long to stop its work before the lease can pass
   * on. A later renewal may still succeed, so close the lease after stopping.
   *
   * <p>A positive notice also starts when the node begins to stop. The lease then passes on when
   * the holder closes it, or when the notice has passed and the action has returned. If the node
   * cannot wait that long, the lease expires.
   *
   * @param notice zero to a third of the time to live
   * @throws IllegalArgumentException if {@code notice} is out of range
   */
  void onExpiring(Duration notice, Runnable action);

  /**
   * Makes the lease invalid immediately, and passes it to the next waiter. If the ring cannot be
   * reached, the future fails with {@code OUTCOME_UNKNOWN}, and the node keeps trying for as long
   * as it runs.
   *
   * @return fails with {@code NOT_HELD} if the lease was already released or had been lost
   */
  KringleFuture<Void> release();

  /** Releases the lease without waiting for the result. Further calls have no effect. */
  @Override
  void close();
}
