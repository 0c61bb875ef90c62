/** The workload of {@code kringle sim transactions}, which checks transactions under faults. */
@NullMarked
package io.kringle.workloads.transactions;

import org.jspecify.annotations.NullMarked;
