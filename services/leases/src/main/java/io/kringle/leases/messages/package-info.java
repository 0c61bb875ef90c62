/** The messages and stored items of leases. */
@NullMarked
package io.kringle.leases.messages;

import org.jspecify.annotations.NullMarked;
