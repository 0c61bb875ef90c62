/**
 * The Java API of Kringle, with all types that an application imports. Start with {@link
 * io.kringle.Kringle#builder}.
 */
@NullMarked
package io.kringle;

import org.jspecify.annotations.NullMarked;
