/** Connects service calls to a node, and implements the Java API. */
@NullMarked
package io.kringle.calls.runtime;

import org.jspecify.annotations.NullMarked;
