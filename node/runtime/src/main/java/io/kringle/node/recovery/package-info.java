/** Finds the ranges that a ring cannot serve, and declares lost ones empty. */
@NullMarked
package io.kringle.node.recovery;

import org.jspecify.annotations.NullMarked;
