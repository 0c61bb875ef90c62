/** The Scribe multicast tree of a topic: joins, parent and child links, and message forwarding. */
@NullMarked
package io.kringle.pubsub.protocol.tree;

import org.jspecify.annotations.NullMarked;
