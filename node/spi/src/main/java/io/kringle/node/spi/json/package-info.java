/** JSON encoding of application objects that preserves unknown fields. */
@NullMarked
package io.kringle.node.spi.json;

import org.jspecify.annotations.NullMarked;
