/** The driver of durable entities, and its checker. */
@NullMarked
package io.kringle.workloads.entities;

import org.jspecify.annotations.NullMarked;
