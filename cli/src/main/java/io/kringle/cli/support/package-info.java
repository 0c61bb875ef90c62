/** Argument checks, output formatting and exit codes that all commands share. */
@NullMarked
package io.kringle.cli.support;

import org.jspecify.annotations.NullMarked;
