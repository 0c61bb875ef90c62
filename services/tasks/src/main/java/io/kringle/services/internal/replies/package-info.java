/** Requests that are handled once. */
@NullMarked
package io.kringle.services.internal.replies;

import org.jspecify.annotations.NullMarked;
