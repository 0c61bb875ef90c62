/**
 * Tests applications on a ring of simulated nodes, in virtual time, with partitions, crashes and
 * disk faults. A run depends only on its seed.
 */
@NullMarked
package io.kringle.testing;

import org.jspecify.annotations.NullMarked;
