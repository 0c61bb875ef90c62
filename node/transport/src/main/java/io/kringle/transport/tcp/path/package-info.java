/**
 * The parts of the TCP transport that reach nodes behind a NAT and need no ring handshake: the
 * first bytes of punched and relayed connections, the relay's splice, and dead-path detection.
 */
@NullMarked
package io.kringle.transport.tcp.path;

import org.jspecify.annotations.NullMarked;
