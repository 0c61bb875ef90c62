/** Runs rings of complete nodes, injects storage faults, and checks that the replicas converge. */
@NullMarked
package io.kringle.sim.stack;

import org.jspecify.annotations.NullMarked;
