/** The face of this layer. */
@NullMarked
package io.kringle.services.protocol;

import org.jspecify.annotations.NullMarked;
