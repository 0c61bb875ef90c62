/** The messages of channels. */
@NullMarked
package io.kringle.peers.messages;

import org.jspecify.annotations.NullMarked;
