package io.kringle.pubsub.internal;

import io.kringle.pubsub.TopicOperations;

/**
 * A subscriber that passes messages on to other nodes: it is handed the {@link Manifest manifest}
 * of a large one, which fits into a message between nodes, in its place.
 */
public interface RelaySubscriber extends TopicOperations.Subscriber {}
