/** The activity of durable entities in the lifecycle simulation, and its checker. */
@NullMarked
package io.kringle.workloads.entities;

import org.jspecify.annotations.NullMarked;
