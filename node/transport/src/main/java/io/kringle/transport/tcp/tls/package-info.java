/** The TLS engines of connections between nodes. They leave the check of a peer to the caller. */
@NullMarked
package io.kringle.transport.tcp.tls;

import org.jspecify.annotations.NullMarked;
