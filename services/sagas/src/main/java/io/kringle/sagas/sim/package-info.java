/** The workload of {@code kringle sim sagas}, which checks sagas under faults. */
@NullMarked
package io.kringle.sagas.sim;

import org.jspecify.annotations.NullMarked;
