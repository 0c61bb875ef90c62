/** The settings of sagas. {@code docs/internals/sagas.md} describes the design. */
@NullMarked
package io.kringle.sagas;

import org.jspecify.annotations.NullMarked;
