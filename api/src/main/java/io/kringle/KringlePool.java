package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * A set of interchangeable resources, such as IP addresses, each of which is leased to at most one
 * holder. Thread-safe. {@link KringleLeases} describes the parameters and errors.
 *
 * <pre>{@code
 * KringlePool addresses = node.leases().pool("addresses");
 * addresses.add("203.0.113.7").await();
 * try (Lease lease = addresses.acquire(Duration.ofSeconds(10), Duration.ofMinutes(1)).await()) {
 *   System.out.println("sending from " + lease.resource());
 * }
 * }</pre>
 */
public interface KringlePool {

  /** The maximum number of resources in a pool. */
  int MAX_RESOURCES = 10_000;

  /** Returns the name of the pool. */
  String name();

  /**
   * Adds a resource, unless the pool has it already. The first waiter receives it.
   *
   * @return fails with {@code OVERLOADED} if the pool has {@link #MAX_RESOURCES}
   */
  KringleFuture<Void> add(String resource);

  /**
   * Removes a resource, if the pool has it. A current holder keeps its lease until the lease ends;
   * see {@link KringleLeases#revoke}. Waiters keep waiting, even if no resource is left.
   */
  KringleFuture<Void> remove(String resource);

  /**
   * Leases any free resource, like {@link KringleLeases#acquire}.
   *
   * @return also fails with {@code REFUSED} if the pool has no resources at all
   */
  KringleFuture<Lease> acquire(Duration ttl, Duration wait);

  /** Like {@link #acquire}, but completes with empty if no resource is free. */
  KringleFuture<Optional<Lease>> tryAcquire(Duration ttl);

  /** Like {@link #acquire}, for a {@linkplain KringleLeases#acquireDetached detached} holder. */
  KringleFuture<DetachedLease> acquireDetached(String holder, Duration ttl, Duration wait);

  /**
   * Returns the totals of the pool, and one page of its resources.
   *
   * @param after the last resource of the previous page; empty for the first page
   * @param limit 1 to {@link KringleLeases#MAX_PAGE}; a shorter page is the last
   */
  KringleFuture<PoolStatus> status(String after, int limit);
}
