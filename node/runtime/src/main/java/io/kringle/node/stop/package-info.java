/** The graceful stop of a member. */
@NullMarked
package io.kringle.node.stop;

import org.jspecify.annotations.NullMarked;
