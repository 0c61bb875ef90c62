/** The entry point of the layer: {@link io.kringle.tasks.protocol.Tasks}, which a node creates. */
@NullMarked
package io.kringle.tasks.protocol;

import org.jspecify.annotations.NullMarked;
