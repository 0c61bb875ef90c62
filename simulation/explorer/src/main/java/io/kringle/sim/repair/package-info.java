/** Measures the recovery of a large ring from one fault, for {@code kringle sim repair}. */
@NullMarked
package io.kringle.sim.repair;

import org.jspecify.annotations.NullMarked;
