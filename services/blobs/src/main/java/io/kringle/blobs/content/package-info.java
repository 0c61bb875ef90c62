/** Content addressing: the id and the manifest of a blob. */
@NullMarked
package io.kringle.blobs.content;

import org.jspecify.annotations.NullMarked;
