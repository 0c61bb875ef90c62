/**
 * Tunnels, through which a client reaches a member whose advertised address it cannot dial. See
 * docs/internals/nat-transport.md.
 */
@NullMarked
package io.kringle.transport.tcp.tunnel;

import org.jspecify.annotations.NullMarked;
