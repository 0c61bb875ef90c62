/**
 * Histories of operations on versioned registers, as clients have seen them, and checks whether a
 * correct store could have given them.
 */
@NullMarked
package io.kringle.testkit.history;

import org.jspecify.annotations.NullMarked;
