/** Shared caches: their settings. */
@NullMarked
package io.kringle.caches;

import org.jspecify.annotations.NullMarked;
