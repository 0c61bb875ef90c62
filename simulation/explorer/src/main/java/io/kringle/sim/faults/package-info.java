/**
 * What may happen to the processes of a ring and to the network between them, at random moments.
 */
@NullMarked
package io.kringle.sim.faults;

import org.jspecify.annotations.NullMarked;
