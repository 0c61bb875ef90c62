package io.kringle;

import java.time.Duration;

/**
 * A lease that its holder must {@linkplain KringleLeases#renew renew} itself, through any node.
 *
 * @param name the name of the lease, or of its pool
 * @param resource the leased resource of the pool; without a pool, the name of the lease
 * @param token the {@linkplain Lease#token fencing token}
 * @param validFor how long the holder may rely on the lease, counted from when it <em>sent</em> the
 *     request that returned this value: the time to live, less a margin for clock drift. After
 *     waiting for a lease, renew it before using it
 * @param ring the id of the ring that has granted the lease. A new ring at the same addresses may
 *     issue the same token again
 */
public record DetachedLease(
    String name, String resource, long token, Duration validFor, String ring) {}
