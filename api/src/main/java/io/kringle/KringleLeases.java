package io.kringle;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Grants leases: locks that one holder in the ring has at a time, and that expire when the holder
 * fails. Thread-safe.
 *
 * <pre>{@code
 * Duration ttl = Duration.ofSeconds(10);
 * try (Lease lease = node.leases().acquire("bank-file", ttl, Duration.ofMinutes(1)).await()) {
 *   System.out.println("importing with fencing token " + lease.token());
 * }
 * }</pre>
 *
 * <p>The node renews a {@link Lease} until it is closed. The time to live, {@code ttl}, is how long
 * the lease outlasts a holder that has crashed or is cut off: {@link #MIN_TTL} to {@link #MAX_TTL}.
 * Leases are not reentrant. Names of leases, pools, resources and holders have 1 to {@link
 * #MAX_NAME_BYTES} bytes of UTF-8.
 *
 * <p>Every operation can fail with {@code INVALID}, with {@code UNAVAILABLE} if the lease's
 * replicas have had no majority for 5 s, and with {@code OVERLOADED} at a limit. Operations that
 * change a lease, other than acquiring it, can also fail with {@code OUTCOME_UNKNOWN}.
 */
public interface KringleLeases {

  /** The minimum time to live. A lease needs about 5 s to outlast the crash of a leader. */
  Duration MIN_TTL = Duration.ofSeconds(1);

  /** The maximum time to live. */
  Duration MAX_TTL = Duration.ofDays(1);

  /** A wait that does not time out. Longer waits mean the same. */
  Duration FOREVER = Duration.ofDays(3_650);

  /** The maximum length of a name, in bytes of UTF-8. */
  int MAX_NAME_BYTES = 255;

  /** The maximum number of entries in one page of a listing. */
  int MAX_PAGE = 1_000;

  /**
   * Acquires a lease, waiting in line if it is held. Waiters are served in the order in which their
   * requests arrived. A waiter that is cut off for longer than {@code ttl} goes to the end of the
   * line.
   *
   * <p>To stop waiting, cancel the returned future: {@code toCompletableFuture().cancel(false)}.
   * After a cancellation or a failure, the caller holds nothing.
   *
   * @param wait zero or positive; see {@link #FOREVER}
   * @return the lease; fails with {@code TIMEOUT} if it was not granted within {@code wait}, with
   *     {@code CLOSED} if the node stops in order, and with {@code OUTCOME_UNKNOWN} if it restarts
   *     or ends abruptly, in which case a lease that was granted meanwhile expires
   */
  KringleFuture<Lease> acquire(String name, Duration ttl, Duration wait);

  /** Acquires a lease if it is free. Completes with empty if it is held or has waiters. */
  KringleFuture<Optional<Lease>> tryAcquire(String name, Duration ttl);

  /**
   * Acquires a lease like {@link #acquire}, for a holder that renews the lease itself. The lease is
   * not tied to this node: any node can {@link #renew} and {@link #release} it.
   *
   * @param holder identifies the holder to operators
   */
  KringleFuture<DetachedLease> acquireDetached(
      String name, String holder, Duration ttl, Duration wait);

  /**
   * Restarts the time to live of a detached lease.
   *
   * @param name the name of the lease or its pool
   * @return fails with {@code NOT_HELD} if the token is unknown, is not that of a detached lease,
   *     or the lease has expired, been released or been revoked
   */
  KringleFuture<DetachedLease> renew(String name, long token);

  /**
   * Like {@link #renew(String, long)}, but fails with {@code NOT_HELD} unless this node is in the
   * {@linkplain DetachedLease#ring ring that has granted the lease}.
   */
  KringleFuture<DetachedLease> renew(String name, long token, String ring);

  /**
   * Releases a detached lease, even a revoked one.
   *
   * @param name the name of the lease or its pool
   * @return fails with {@code NOT_HELD} if the token is unknown, is not that of a detached lease,
   *     or the lease has expired or been released. A release that is resent to a new leader may
   *     fail this way after it has taken effect
   */
  KringleFuture<Void> release(String name, long token);

  /**
   * Like {@link #release(String, long)}, but fails with {@code NOT_HELD} unless this node is in the
   * {@linkplain DetachedLease#ring ring that has granted the lease}.
   */
  KringleFuture<Void> release(String name, long token, String ring);

  /**
   * Takes a lease from its holder, whose next renewal fails. The lease passes on when the holder
   * has released it or its time to live has run out, so the two holders never overlap.
   *
   * @param name the name of the lease or its pool
   * @param token the holder's token, from {@link #status} or {@link KringlePool#status}
   * @return fails with {@code NOT_HELD} if no holder has this token
   */
  KringleFuture<Void> revoke(String name, long token);

  /** Returns the holder of a lease, or empty if the lease is free. */
  KringleFuture<Optional<LeaseStatus>> status(String name);

  /**
   * Returns one page of the held leases, ordered by name. Leases of pools are not included.
   *
   * @param prefix selects names; empty for all
   * @param after the last name of the previous page; empty for the first page
   * @param limit 1 to {@link #MAX_PAGE}; a shorter page is the last
   */
  KringleFuture<List<LeaseStatus>> list(String prefix, String after, int limit);

  /**
   * Returns a handle for a pool. A pool and a lease with the same name are unrelated.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  KringlePool pool(String name);

  /** Returns one page of the names of the pools in use, with the parameters of {@link #list}. */
  KringleFuture<List<String>> pools(String prefix, String after, int limit);
}
