/** Commands that run deterministic simulations. */
@NullMarked
package io.kringle.cli.sim;

import org.jspecify.annotations.NullMarked;
