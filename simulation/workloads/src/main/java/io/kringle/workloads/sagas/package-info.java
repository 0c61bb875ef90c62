/** The workload of {@code kringle sim sagas}, which checks sagas under faults. */
@NullMarked
package io.kringle.workloads.sagas;

import org.jspecify.annotations.NullMarked;
