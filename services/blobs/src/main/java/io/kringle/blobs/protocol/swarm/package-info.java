/**
 * The protocol by which nodes exchange the pieces of blobs, and the table in which they find each
 * other. Both are single-threaded state machines without I/O. Start with {@link
 * io.kringle.blobs.protocol.swarm.Swarms}.
 */
@NullMarked
package io.kringle.blobs.protocol.swarm;

import org.jspecify.annotations.NullMarked;
