/**
 * Delivers messages to the live node closest to a key: forwarding with per-hop acknowledgement and
 * rerouting, and request and reply on top. Keys are plain ids; this layer stores nothing.
 */
@NullMarked
package io.kringle.routing;

import org.jspecify.annotations.NullMarked;
