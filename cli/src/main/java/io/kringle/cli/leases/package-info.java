/** The commands for leases and pools. */
@NullMarked
package io.kringle.cli.leases;

import org.jspecify.annotations.NullMarked;
