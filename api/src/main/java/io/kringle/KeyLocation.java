package io.kringle;

import java.util.OptionalInt;

/**
 * Describes which nodes store a key, and how far away its owner is.
 *
 * @param key the key
 * @param id the id of the key, as 40 hexadecimal digits
 * @param replica the arc that contains the key, as reported by its leader
 * @param hops the number of hops from this node to the owner of the key; empty if the owner did not
 *     respond
 */
public record KeyLocation(String key, String id, NodeInfo.Replica replica, OptionalInt hops) {}
