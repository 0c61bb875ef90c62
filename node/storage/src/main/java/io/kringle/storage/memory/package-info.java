/** The storage engine that keeps replicas on the heap. */
@NullMarked
package io.kringle.storage.memory;

import org.jspecify.annotations.NullMarked;
