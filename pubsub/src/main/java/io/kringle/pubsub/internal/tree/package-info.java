/** The Scribe multicast tree of a topic: joins, parent and child links, and message forwarding. */
@NullMarked
package io.kringle.pubsub.internal.tree;

import org.jspecify.annotations.NullMarked;
