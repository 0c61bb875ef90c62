/** The Java API of blobs, and its connection to the files and transfers of a node. */
@NullMarked
package io.kringle.blobs.runtime;

import org.jspecify.annotations.NullMarked;
