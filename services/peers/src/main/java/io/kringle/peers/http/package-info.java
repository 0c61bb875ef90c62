/** The HTTP routes of peers. */
@NullMarked
package io.kringle.peers.http;

import org.jspecify.annotations.NullMarked;
