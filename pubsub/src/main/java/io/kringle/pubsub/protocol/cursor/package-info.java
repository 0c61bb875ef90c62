/**
 * Delivery to local subscribers: the messages that the node has received, each subscriber's cursor,
 * and its window of unacknowledged messages.
 */
@NullMarked
package io.kringle.pubsub.protocol.cursor;

import org.jspecify.annotations.NullMarked;
