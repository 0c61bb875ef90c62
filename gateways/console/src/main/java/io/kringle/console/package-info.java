/** Serves the files of the web console, which runs in the browser on the public HTTP API. */
@NullMarked
package io.kringle.console;

import org.jspecify.annotations.NullMarked;
