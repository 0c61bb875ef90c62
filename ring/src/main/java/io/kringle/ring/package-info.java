/**
 * The basic types of the ring: ids, arcs, peers and leaf sets, and the interfaces through which all
 * protocols reach their environment. Knows nothing of keys, values or topics.
 */
@NullMarked
package io.kringle.ring;

import org.jspecify.annotations.NullMarked;
