/**
 * What callers of the HTTP gateway may do: tokens with roles and prefixes, which the ring keeps,
 * and which each node remembers for a few seconds. It knows nothing of requests and answers. {@code
 * Gatekeeper} judges a token.
 */
@NullMarked
package io.kringle.auth;

import org.jspecify.annotations.NullMarked;
