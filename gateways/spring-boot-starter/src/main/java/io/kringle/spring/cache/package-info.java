/** Implements Spring's cache abstraction on {@link io.kringle.KringleCache}. */
@NullMarked
package io.kringle.spring.cache;

import org.jspecify.annotations.NullMarked;
