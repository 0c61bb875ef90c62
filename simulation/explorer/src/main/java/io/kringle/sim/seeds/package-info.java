/** Many runs of one kind, one for each seed, some of them side by side. */
@NullMarked
package io.kringle.sim.seeds;

import org.jspecify.annotations.NullMarked;
