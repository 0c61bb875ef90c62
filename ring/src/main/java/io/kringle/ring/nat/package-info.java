/**
 * Finds and connects nodes that cannot be dialled, such as clients and nodes behind a NAT. The
 * package makes the decisions; {@link io.kringle.ring.nat.PathSockets} carries them out.
 */
@NullMarked
package io.kringle.ring.nat;

import org.jspecify.annotations.NullMarked;
