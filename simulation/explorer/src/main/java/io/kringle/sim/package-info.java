/**
 * What the simulations of {@code kringle sim} have in common: the processes of a ring as an
 * operator runs them, the choices of a seed, and figures. Each command has a package of its own.
 */
@NullMarked
package io.kringle.sim;

import org.jspecify.annotations.NullMarked;
