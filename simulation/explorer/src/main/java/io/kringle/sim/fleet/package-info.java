/** The machines of a simulated ring, and the interface of the drivers that use its features. */
@NullMarked
package io.kringle.sim.fleet;

import org.jspecify.annotations.NullMarked;
