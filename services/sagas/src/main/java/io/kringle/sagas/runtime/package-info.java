/** Implements the Java API of sagas on top of their protocol. */
@NullMarked
package io.kringle.sagas.runtime;

import org.jspecify.annotations.NullMarked;
