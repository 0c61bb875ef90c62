/**
 * The HTTP/1.1 server below the gateway: connections, request bodies, responses and streams. It
 * knows nothing of routes. {@code HttpServer} listens, and calls a {@code RequestHandler}.
 */
@NullMarked
package io.kringle.http.server;

import org.jspecify.annotations.NullMarked;
