/** The messages and stored items of caches. */
@NullMarked
package io.kringle.caches.messages;

import org.jspecify.annotations.NullMarked;
