/**
 * Authentication and authorization for all front ends of a node: tokens with roles and prefixes,
 * stored in the ring and cached by each node for a few seconds. Start at {@code Authenticator}.
 */
@NullMarked
package io.kringle.auth;

import org.jspecify.annotations.NullMarked;
