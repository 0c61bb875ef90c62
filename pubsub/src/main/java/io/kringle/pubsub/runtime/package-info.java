/** Connects topics and broadcasts to a node, and implements the Java API. */
@NullMarked
package io.kringle.pubsub.runtime;

import org.jspecify.annotations.NullMarked;
