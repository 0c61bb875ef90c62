/** Node identity: keys, ring certificates and peer verification. Uses no sockets. */
@NullMarked
package io.kringle.ring.identity;

import org.jspecify.annotations.NullMarked;
