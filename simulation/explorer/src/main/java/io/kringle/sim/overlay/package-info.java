/** Measures lookups in a large ring under churn, for {@code kringle sim overlay}. */
@NullMarked
package io.kringle.sim.overlay;

import org.jspecify.annotations.NullMarked;
