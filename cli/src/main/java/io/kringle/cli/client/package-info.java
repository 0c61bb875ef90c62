/** The HTTP client through which commands talk to a node. */
@NullMarked
package io.kringle.cli.client;

import org.jspecify.annotations.NullMarked;
