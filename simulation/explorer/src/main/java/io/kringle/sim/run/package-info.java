/** Combines a simulated ring, drivers, faults and procedures into a run. */
@NullMarked
package io.kringle.sim.run;

import org.jspecify.annotations.NullMarked;
