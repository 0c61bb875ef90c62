/**
 * The HTTP/1.1 server below the gateway: connections, requests and their bodies, answers and event
 * streams. It knows nothing of what is served. {@code HttpServer} listens, and calls a {@code
 * RequestHandler}.
 */
@NullMarked
package io.kringle.http.server;

import org.jspecify.annotations.NullMarked;
