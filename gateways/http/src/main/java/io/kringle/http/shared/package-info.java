/** Carries many event streams over one connection. */
@NullMarked
package io.kringle.http.shared;

import org.jspecify.annotations.NullMarked;
