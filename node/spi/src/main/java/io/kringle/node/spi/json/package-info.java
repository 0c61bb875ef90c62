/** Serializes application objects, by default as JSON. */
@NullMarked
package io.kringle.node.spi.json;

import org.jspecify.annotations.NullMarked;
