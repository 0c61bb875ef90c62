/**
 * The base of the simulations of {@code kringle sim}: machines, seeded randomness, logs and
 * statistics.
 */
@NullMarked
package io.kringle.sim;

import org.jspecify.annotations.NullMarked;
