/** The greetings that open a connection, and the checks of what a peer claims in them. */
@NullMarked
package io.kringle.transport.tcp.handshake;

import org.jspecify.annotations.NullMarked;
