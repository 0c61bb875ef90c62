/** The commands that list and clear caches. */
@NullMarked
package io.kringle.cli.caches;

import org.jspecify.annotations.NullMarked;
