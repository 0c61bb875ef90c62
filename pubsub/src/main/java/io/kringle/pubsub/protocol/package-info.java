/**
 * The entry points of the layer: {@link io.kringle.pubsub.protocol.Topics} and {@link
 * io.kringle.pubsub.protocol.Broadcasts}, which a node creates and passes its messages to.
 */
@NullMarked
package io.kringle.pubsub.protocol;

import org.jspecify.annotations.NullMarked;
