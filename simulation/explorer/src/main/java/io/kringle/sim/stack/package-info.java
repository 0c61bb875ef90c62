/**
 * Rings of nodes with all their layers, the faults that only these suffer from, and whether they
 * heal: what the runs of the store and of topics are made of.
 */
@NullMarked
package io.kringle.sim.stack;

import org.jspecify.annotations.NullMarked;
