/**
 * The protocol by which nodes exchange the pieces of blobs, and the table in which they find each
 * other. Both are single-threaded state machines without I/O. Start with {@link
 * io.kringle.blobs.swarm.Swarms}.
 */
@NullMarked
package io.kringle.blobs.swarm;

import org.jspecify.annotations.NullMarked;
