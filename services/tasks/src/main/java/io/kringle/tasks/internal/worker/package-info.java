/** Nodes that work on tasks. */
@NullMarked
package io.kringle.tasks.internal.worker;

import org.jspecify.annotations.NullMarked;
