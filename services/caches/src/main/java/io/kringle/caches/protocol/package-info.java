/** The deterministic protocol of caches: eviction at the leaders, and the coordination of loads. */
@NullMarked
package io.kringle.caches.protocol;

import org.jspecify.annotations.NullMarked;
