/** The TCP transport of a real node: framed messages, on the node's own event loop. */
@NullMarked
package io.kringle.transport.tcp;

import org.jspecify.annotations.NullMarked;
