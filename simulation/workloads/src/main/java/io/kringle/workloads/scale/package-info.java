/** Measures what a node costs in a large ring of complete nodes, for {@code kringle sim scale}. */
@NullMarked
package io.kringle.workloads.scale;

import org.jspecify.annotations.NullMarked;
