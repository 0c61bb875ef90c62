/** The graceful stop of a member. */
@NullMarked
package io.kringle.node.lifecycle;

import org.jspecify.annotations.NullMarked;
