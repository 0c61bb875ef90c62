/** Nodes that enqueue tasks, or ask about them. */
@NullMarked
package io.kringle.tasks.internal.origin;

import org.jspecify.annotations.NullMarked;
