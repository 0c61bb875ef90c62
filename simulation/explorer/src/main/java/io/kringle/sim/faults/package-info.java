/** Injects random faults into the processes and the network of a simulated cluster. */
@NullMarked
package io.kringle.sim.faults;

import org.jspecify.annotations.NullMarked;
