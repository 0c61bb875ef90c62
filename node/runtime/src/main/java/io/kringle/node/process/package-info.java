/** Runs a node in this process: event loop, actor, sockets, handler threads and restarts. */
@NullMarked
package io.kringle.node.process;

import org.jspecify.annotations.NullMarked;
