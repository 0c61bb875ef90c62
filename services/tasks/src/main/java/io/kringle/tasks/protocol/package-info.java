/** The face of this layer. */
@NullMarked
package io.kringle.tasks.protocol;

import org.jspecify.annotations.NullMarked;
