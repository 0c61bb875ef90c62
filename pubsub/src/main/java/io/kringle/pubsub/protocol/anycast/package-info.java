/** Anycast and manycast: the origin's search of a topic's tree, and offers to local subscribers. */
@NullMarked
package io.kringle.pubsub.protocol.anycast;

import org.jspecify.annotations.NullMarked;
