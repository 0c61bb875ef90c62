/** The deterministic protocol of channels between two nodes, and of remembered peers. */
@NullMarked
package io.kringle.peers.protocol;

import org.jspecify.annotations.NullMarked;
