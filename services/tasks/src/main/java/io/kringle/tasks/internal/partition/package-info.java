/** The leader of a part of a queue: it hands tasks out, and decides what becomes of them. */
@NullMarked
package io.kringle.tasks.internal.partition;

import org.jspecify.annotations.NullMarked;
