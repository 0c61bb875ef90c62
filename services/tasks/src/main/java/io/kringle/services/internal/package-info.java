/** What the parts of this layer share. */
@NullMarked
package io.kringle.services.internal;

import org.jspecify.annotations.NullMarked;
