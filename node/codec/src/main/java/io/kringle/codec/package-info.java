/** The wire format: the codec, its formats, and the transport's own messages. */
@NullMarked
package io.kringle.codec;

import org.jspecify.annotations.NullMarked;
