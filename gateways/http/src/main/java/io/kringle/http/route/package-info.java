/**
 * The types with which a feature declares and handles its HTTP routes. Start at {@code
 * RouteProvider}.
 */
@NullMarked
package io.kringle.http.route;

import org.jspecify.annotations.NullMarked;
