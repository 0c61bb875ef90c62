package io.kringle;

/**
 * Reports how many nodes a broadcast has reached.
 *
 * @param nodes the number of nodes that are known to have received the message
 * @param exact whether all parts of the ring have reported. If false, more nodes may have received
 *     the message
 * @param depth the maximum number of hops that the message took to reach a node
 */
public record BroadcastReach(int nodes, boolean exact, int depth) {}
