/** What the parts of this layer share. */
@NullMarked
package io.kringle.tasks.internal;

import org.jspecify.annotations.NullMarked;
