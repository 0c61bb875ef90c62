/** The TCP transport of a real node: framed messages, on the node's own event loop. */
@NullMarked
package io.kringle.ring.tcp;

import org.jspecify.annotations.NullMarked;
