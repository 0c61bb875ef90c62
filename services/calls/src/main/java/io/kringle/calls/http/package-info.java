/** The HTTP routes that call and serve services. */
@NullMarked
package io.kringle.calls.http;

import org.jspecify.annotations.NullMarked;
