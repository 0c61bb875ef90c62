/** The simulated workload behind {@code kringle sim leases}. */
@NullMarked
package io.kringle.leases.sim;

import org.jspecify.annotations.NullMarked;
