/** Measurements of a whole node against the bare network. */
@NullMarked
package io.kringle.bench;

import org.jspecify.annotations.NullMarked;
