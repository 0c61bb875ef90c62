/**
 * The workload of {@code kringle sim store}, which checks linearizability and durability under
 * faults.
 */
@NullMarked
package io.kringle.workloads.store;

import org.jspecify.annotations.NullMarked;
