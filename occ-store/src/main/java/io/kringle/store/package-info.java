/**
 * The key-value store on top of replicated records: reads, conditional writes, optimistic updates,
 * a near cache and typed JSON values.
 */
@NullMarked
package io.kringle.store;

import org.jspecify.annotations.NullMarked;
