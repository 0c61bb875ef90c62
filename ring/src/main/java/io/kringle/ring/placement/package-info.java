/** Chooses node ids, so that the nodes of a ring get even shares of the keys. */
@NullMarked
package io.kringle.ring.placement;

import org.jspecify.annotations.NullMarked;
