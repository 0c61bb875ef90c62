/** The activity and the checkers of caches in {@code kringle sim lifecycle}. */
@NullMarked
package io.kringle.workloads.caches;

import org.jspecify.annotations.NullMarked;
