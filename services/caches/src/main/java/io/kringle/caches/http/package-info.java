/** The HTTP routes of caches. */
@NullMarked
package io.kringle.caches.http;

import org.jspecify.annotations.NullMarked;
