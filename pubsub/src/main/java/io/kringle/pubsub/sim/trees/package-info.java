/**
 * {@code kringle sim trees}: how messages of many topics travel down their trees on a large ring.
 */
@NullMarked
package io.kringle.pubsub.sim.trees;

import org.jspecify.annotations.NullMarked;
