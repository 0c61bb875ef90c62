package io.kringle.pubsub.protocol.support;

import io.kringle.pubsub.TopicOperations;

/**
 * A topic's subscriber that passes the messages on to other nodes. It receives the {@link
 * ChunkManifest} of a chunked message instead of the message, because only the manifest fits into a
 * network message.
 */
public interface RelaySubscriber extends TopicOperations.Subscriber {}
