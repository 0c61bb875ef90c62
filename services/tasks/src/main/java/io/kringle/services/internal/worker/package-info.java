/** Nodes that work on tasks. */
@NullMarked
package io.kringle.services.internal.worker;

import org.jspecify.annotations.NullMarked;
