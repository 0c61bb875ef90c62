/**
 * The files in which a node stores blobs. The classes are thread-safe unless they say otherwise,
 * and report failures as {@link io.kringle.KringleException}. A method that blocks must not run on
 * an event loop.
 *
 * <p>No file stays open between calls, so the number of threads bounds the number of open files.
 */
@NullMarked
package io.kringle.blobs.runtime.disk;

import org.jspecify.annotations.NullMarked;
