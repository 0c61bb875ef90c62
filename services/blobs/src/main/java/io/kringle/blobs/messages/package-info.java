/** The messages and stored items of the blob catalog and the tracker. */
@NullMarked
package io.kringle.blobs.messages;

import org.jspecify.annotations.NullMarked;
