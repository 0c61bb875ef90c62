/** The workload of {@code kringle sim topics}, which checks delivery and ordering under faults. */
@NullMarked
package io.kringle.workloads.pubsub;

import org.jspecify.annotations.NullMarked;
