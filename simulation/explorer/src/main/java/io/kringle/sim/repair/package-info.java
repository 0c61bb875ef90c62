/** {@code kringle sim repair}: how long a large ring takes to recover from one big fault. */
@NullMarked
package io.kringle.sim.repair;

import org.jspecify.annotations.NullMarked;
