/** The driver and the checkers of caches. */
@NullMarked
package io.kringle.workloads.caches;

import org.jspecify.annotations.NullMarked;
