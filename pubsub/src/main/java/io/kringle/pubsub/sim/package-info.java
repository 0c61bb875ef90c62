/**
 * {@code kringle sim topics}: whether subscribers get every message, once and in order, under
 * random faults.
 */
@NullMarked
package io.kringle.pubsub.sim;

import org.jspecify.annotations.NullMarked;
