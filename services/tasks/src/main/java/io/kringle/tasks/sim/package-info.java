/** Task queues under faults of every kind: {@code kringle sim services}. */
@NullMarked
package io.kringle.tasks.sim;

import org.jspecify.annotations.NullMarked;
