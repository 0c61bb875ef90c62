/** Runs the piece exchange over side connections, with real files, threads and rate limits. */
@NullMarked
package io.kringle.blobs.runtime.net;

import org.jspecify.annotations.NullMarked;
