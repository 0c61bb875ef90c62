/** The command that lists and remembers the peers of a node. */
@NullMarked
package io.kringle.cli.peers;

import org.jspecify.annotations.NullMarked;
