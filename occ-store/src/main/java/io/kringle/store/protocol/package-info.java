/**
 * The state machines of the store: reads, conditional writes, optimistic updates and a near cache.
 */
@NullMarked
package io.kringle.store.protocol;

import org.jspecify.annotations.NullMarked;
