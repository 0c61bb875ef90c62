/**
 * The workload of {@code kringle sim explore}, which checks that membership and routing recover
 * from faults.
 */
@NullMarked
package io.kringle.sim.explore;

import org.jspecify.annotations.NullMarked;
