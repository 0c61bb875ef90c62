/** Runs an external program for each service call or task. */
@NullMarked
package io.kringle.cli.worker;

import org.jspecify.annotations.NullMarked;
