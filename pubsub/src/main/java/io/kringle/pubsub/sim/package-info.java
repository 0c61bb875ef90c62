/** The workload of {@code kringle sim topics}, which checks delivery and ordering under faults. */
@NullMarked
package io.kringle.pubsub.sim;

import org.jspecify.annotations.NullMarked;
