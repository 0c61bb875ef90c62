/** Service calls: requests to the owner of a key, optionally deduplicated by an idempotency key. */
@NullMarked
package io.kringle.calls;

import org.jspecify.annotations.NullMarked;
