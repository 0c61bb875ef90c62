/** The thread-safe Java API of leases. */
@NullMarked
package io.kringle.leases.runtime;

import org.jspecify.annotations.NullMarked;
