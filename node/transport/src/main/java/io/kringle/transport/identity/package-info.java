/** Node identity: keys, ring certificates and peer verification. Uses no sockets. */
@NullMarked
package io.kringle.transport.identity;

import org.jspecify.annotations.NullMarked;
