/** The simulated workload behind {@code kringle sim leases}. */
@NullMarked
package io.kringle.workloads.leases;

import org.jspecify.annotations.NullMarked;
