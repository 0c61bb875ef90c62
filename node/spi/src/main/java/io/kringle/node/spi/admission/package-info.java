/** Admission control: reserves resources for handlers, and rejects work under overload. */
@NullMarked
package io.kringle.node.spi.admission;

import org.jspecify.annotations.NullMarked;
