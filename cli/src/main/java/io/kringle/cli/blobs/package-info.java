/** The command {@code blob}, and the HTTP client for blobs. */
@NullMarked
package io.kringle.cli.blobs;

import org.jspecify.annotations.NullMarked;
