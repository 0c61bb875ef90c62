/** Utilities that all protocols share: results, timers, bounded maps and argument checks. */
@NullMarked
package io.kringle.common;

import org.jspecify.annotations.NullMarked;
