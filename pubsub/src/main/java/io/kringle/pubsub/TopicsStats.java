package io.kringle.pubsub;

/**
 * A node's publish/subscribe metrics. The first five are gauges, and the others count since the
 * node started.
 *
 * @param topics topics that the node takes part in
 * @param children children across all topics
 * @param maxChildren the most children in one topic
 * @param depth the node's greatest depth in any tree; 0 at a root
 * @param numbered messages committed while the node was their root
 * @param delivered messages delivered to subscribers
 * @param forwarded messages forwarded to children
 * @param repeated duplicates that were ignored
 * @param pulled requests for missed messages
 * @param lost missed messages that were no longer retained anywhere
 * @param skipped messages reported to subscribers as missed
 * @param rejoined rejoins after the loss of a parent
 * @param failing exceptions thrown by subscribers
 */
public record TopicsStats(
    int topics,
    int subscribers,
    int children,
    int maxChildren,
    int depth,
    long numbered,
    long delivered,
    long forwarded,
    long repeated,
    long pulled,
    long lost,
    long skipped,
    long rejoined,
    long failing) {}
