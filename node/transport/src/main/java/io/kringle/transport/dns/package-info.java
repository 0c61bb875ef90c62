/** Looks up host names off the event loop, and finds the addresses of this machine. */
@NullMarked
package io.kringle.transport.dns;

import org.jspecify.annotations.NullMarked;
