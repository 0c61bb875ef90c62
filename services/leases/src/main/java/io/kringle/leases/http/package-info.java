/** The HTTP routes of leases and pools. */
@NullMarked
package io.kringle.leases.http;

import org.jspecify.annotations.NullMarked;
