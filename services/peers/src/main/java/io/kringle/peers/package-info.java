/** Channels between two nodes, and remembered peers. */
@NullMarked
package io.kringle.peers;

import org.jspecify.annotations.NullMarked;
