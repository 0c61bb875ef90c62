/** Defines seeded workloads, and runs them for a range of seeds. */
@NullMarked
package io.kringle.sim.workload;

import org.jspecify.annotations.NullMarked;
