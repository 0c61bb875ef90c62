/** {@code kringle sim eclipse}: whether lookups reach their owners past hostile nodes. */
@NullMarked
package io.kringle.sim.eclipse;

import org.jspecify.annotations.NullMarked;
