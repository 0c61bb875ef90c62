/** Broadcasts to every node of the ring, along a tree that divides the circle of ids. */
@NullMarked
package io.kringle.pubsub.protocol.broadcast;

import org.jspecify.annotations.NullMarked;
