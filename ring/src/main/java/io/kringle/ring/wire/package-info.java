/** The wire format: the codec, its formats, and the transport's own messages. */
@NullMarked
package io.kringle.ring.wire;

import org.jspecify.annotations.NullMarked;
