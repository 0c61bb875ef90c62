/**
 * The JSON documents and query parameters of the HTTP API. The gateway and the command line both
 * bind to these records, so they cannot drift apart. {@code HttpJson} is the mapper.
 */
@NullMarked
package io.kringle.http.model;

import org.jspecify.annotations.NullMarked;
