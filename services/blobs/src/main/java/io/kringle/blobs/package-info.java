/** Large immutable files, which nodes fetch from each other in pieces. */
@NullMarked
package io.kringle.blobs;

import org.jspecify.annotations.NullMarked;
