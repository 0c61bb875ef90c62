package io.kringle.pubsub;

/**
 * Broadcast counters of a node since its start.
 *
 * @param received messages delivered on this node
 * @param forwarded messages forwarded to other nodes
 * @param duplicates duplicates that were ignored
 * @param dropped messages not delivered because the table of seen ids was full
 */
public record BroadcastStats(long received, long forwarded, long duplicates, long dropped) {}
