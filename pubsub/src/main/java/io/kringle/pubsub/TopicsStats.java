package io.kringle.pubsub;

/**
 * Statistics of a node's current part in the multicast trees of topics.
 *
 * @param topics topics that the node takes part in
 * @param children children across all topics
 * @param maxChildren the most children in one topic
 * @param depth the node's greatest depth in any tree; 0 at a root
 */
public record TopicsStats(int topics, int subscribers, int children, int maxChildren, int depth) {}
