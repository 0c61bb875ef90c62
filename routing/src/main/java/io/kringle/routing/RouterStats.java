package io.kringle.routing;

/**
 * Statistics of a node's message routing since its start.
 *
 * @param routed messages and requests that originated here; retries do not count
 * @param delivered messages and requests passed to a local handler
 * @param forwarded hops sent to other nodes, including those of local messages
 * @param relayed messages of this node that other members carried, for lack of a connection
 * @param rerouted hops that were refused or not acknowledged
 * @param lost messages dropped here: no route, hop limit, or no capacity
 * @param repliesFromCache duplicate requests answered from the cache
 * @param inFlight local requests that currently wait for a reply
 * @param tableSize current entries of the routing table
 */
public record RouterStats(
    long routed,
    long delivered,
    long forwarded,
    long relayed,
    long rerouted,
    long lost,
    long repliesFromCache,
    int inFlight,
    int tableSize) {}
