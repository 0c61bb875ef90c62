/** Connects the store to a node, and implements the Java API. */
@NullMarked
package io.kringle.store.runtime;

import org.jspecify.annotations.NullMarked;
