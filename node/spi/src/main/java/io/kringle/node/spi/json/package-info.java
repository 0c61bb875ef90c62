/** Serializes application objects, by default as JSON that preserves unknown fields. */
@NullMarked
package io.kringle.node.spi.json;

import org.jspecify.annotations.NullMarked;
