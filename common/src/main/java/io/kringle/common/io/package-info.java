/** Utilities for files, certificates and network addresses, which protocol code must not use. */
@NullMarked
package io.kringle.common.io;

import org.jspecify.annotations.NullMarked;
