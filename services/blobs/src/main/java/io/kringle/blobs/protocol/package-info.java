/** The catalog of blobs, their tracker, and the supervision of durable copies. */
@NullMarked
package io.kringle.blobs.protocol;

import org.jspecify.annotations.NullMarked;
