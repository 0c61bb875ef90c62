/** Streams of server-sent events, with a bounded queue for each client. */
@NullMarked
package io.kringle.http.stream;

import org.jspecify.annotations.NullMarked;
