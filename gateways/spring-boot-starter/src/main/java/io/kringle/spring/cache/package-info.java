/** Implements Spring's cache abstraction on the replicated store. */
@NullMarked
package io.kringle.spring.cache;

import org.jspecify.annotations.NullMarked;
