/** The deterministic protocol of leases, at holders and at leaders. */
@NullMarked
package io.kringle.leases.protocol;

import org.jspecify.annotations.NullMarked;
