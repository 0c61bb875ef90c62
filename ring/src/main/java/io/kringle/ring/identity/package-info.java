/**
 * Node identity: keys, the certificates that admit nodes to a ring, and peer verification. Uses no
 * sockets.
 */
@NullMarked
package io.kringle.ring.identity;

import org.jspecify.annotations.NullMarked;
