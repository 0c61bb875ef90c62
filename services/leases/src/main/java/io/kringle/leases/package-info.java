/** Leases and pools: one holder at a time, with fencing tokens. */
@NullMarked
package io.kringle.leases;

import org.jspecify.annotations.NullMarked;
