/** The Java API of caches, on a running node. */
@NullMarked
package io.kringle.caches.runtime;

import org.jspecify.annotations.NullMarked;
