/**
 * Finds and connects nodes that cannot be dialled, such as clients and nodes behind a NAT. The
 * package makes the decisions; {@link io.kringle.transport.nat.PathSockets} carries them out.
 */
@NullMarked
package io.kringle.transport.nat;

import org.jspecify.annotations.NullMarked;
