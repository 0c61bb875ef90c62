/** Simulates attacks on routing, for {@code kringle sim eclipse}. */
@NullMarked
package io.kringle.sim.eclipse;

import org.jspecify.annotations.NullMarked;
