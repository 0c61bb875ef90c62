/** Records histories of operations on versioned registers, and checks them for linearizability. */
@NullMarked
package io.kringle.testkit.history;

import org.jspecify.annotations.NullMarked;
