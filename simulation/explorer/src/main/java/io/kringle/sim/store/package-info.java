/**
 * {@code kringle sim store}: whether clients of the store are told the truth under random faults.
 */
@NullMarked
package io.kringle.sim.store;

import org.jspecify.annotations.NullMarked;
