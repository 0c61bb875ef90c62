/** Task queues under faults of every kind: {@code kringle sim services}. */
@NullMarked
package io.kringle.sim.services;

import org.jspecify.annotations.NullMarked;
