/**
 * The workload of {@code kringle sim services}, which checks task queues and admission under
 * faults.
 */
@NullMarked
package io.kringle.workloads.tasks;

import org.jspecify.annotations.NullMarked;
