/**
 * {@code kringle sim store}: whether clients of the store are told the truth under random faults.
 */
@NullMarked
package io.kringle.store.sim;

import org.jspecify.annotations.NullMarked;
