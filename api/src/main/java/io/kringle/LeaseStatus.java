package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * Describes a held lease.
 *
 * @param name the name of the lease, or of its pool
 * @param resource the leased resource of the pool; without a pool, the name of the lease
 * @param holder the name of the holding node, or the name that a detached holder gave
 * @param node the id of the node that has acquired the lease, also for a detached holder
 * @param client that node at the time of its request, if it is a client
 * @param token the holder's {@linkplain Lease#token fencing token}
 * @param age the time since the grant
 * @param ttl the time to live that the holder chose
 * @param revoked whether the lease can no longer be renewed, and is about to pass on
 * @param waiters the number of waiters for the lease or its pool; zero for a singleton's slot
 */
public record LeaseStatus(
    String name,
    String resource,
    String holder,
    String node,
    Optional<RingClient> client,
    long token,
    Duration age,
    Duration ttl,
    boolean revoked,
    int waiters) {}
