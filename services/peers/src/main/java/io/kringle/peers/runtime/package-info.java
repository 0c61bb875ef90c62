/** The Java API of peer messages, and the file of remembered peers. */
@NullMarked
package io.kringle.peers.runtime;

import org.jspecify.annotations.NullMarked;
