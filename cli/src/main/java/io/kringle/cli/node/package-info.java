/** Commands that run a node and that inspect or repair its ring. */
@NullMarked
package io.kringle.cli.node;

import org.jspecify.annotations.NullMarked;
