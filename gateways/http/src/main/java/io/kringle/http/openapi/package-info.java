/** Generates the OpenAPI description of the HTTP routes, and serves it. */
@NullMarked
package io.kringle.http.openapi;

import org.jspecify.annotations.NullMarked;
