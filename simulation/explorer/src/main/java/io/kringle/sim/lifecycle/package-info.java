/**
 * The workload of {@code kringle sim lifecycle}, in which all features run while an operator
 * restarts, replaces, moves and restores the nodes.
 */
@NullMarked
package io.kringle.sim.lifecycle;

import org.jspecify.annotations.NullMarked;
