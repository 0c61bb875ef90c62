package io.kringle.routing;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;

/**
 * The routing metadata of a delivered message.
 *
 * @param key the destination id; for a message to one peer, that peer's id
 * @param origin the original sender
 * @param hops the number of hops; 0 if the origin is the owner
 */
public record Delivery(Id key, Peer origin, int hops) {}
