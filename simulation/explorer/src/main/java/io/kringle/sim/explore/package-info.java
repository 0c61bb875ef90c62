/**
 * {@code kringle sim explore}: whether ring and routing of a small ring recover from random faults.
 */
@NullMarked
package io.kringle.sim.explore;

import org.jspecify.annotations.NullMarked;
