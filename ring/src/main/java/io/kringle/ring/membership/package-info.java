/**
 * Ring membership: join, leave, failure detection, repair and partition healing. The entry point is
 * {@link io.kringle.ring.membership.Ring}.
 */
@NullMarked
package io.kringle.ring.membership;

import org.jspecify.annotations.NullMarked;
