/**
 * The command line, {@code ./kringle COMMAND}. Each feature has a package with its commands. Most
 * commands talk to a node over HTTP, through {@code io.kringle.cli.client}.
 */
@NullMarked
package io.kringle.cli;

import org.jspecify.annotations.NullMarked;
