package io.kringle.transport.nat;

/**
 * Counts the work of NAT traversal since the node started.
 *
 * @param relays the members at which this node has a reservation
 * @param reservations the nodes that have a reservation at this member
 * @param circuits the connections that this member relays or has issued tickets for
 * @param refusals the requests that this member has refused
 */
public record NatStats(
    int relays,
    long relayedPaths,
    long punchAttempts,
    long punchedPaths,
    long failedConnects,
    int reservations,
    int circuits,
    long refusals) {}
