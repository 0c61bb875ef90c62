/** Connects task queues to a node, and implements the Java API. */
@NullMarked
package io.kringle.tasks.runtime;

import org.jspecify.annotations.NullMarked;
