/** Stops the programs that the CLI has started, even if the CLI itself is killed or suspended. */
@NullMarked
package io.kringle.cli.process;

import org.jspecify.annotations.NullMarked;
