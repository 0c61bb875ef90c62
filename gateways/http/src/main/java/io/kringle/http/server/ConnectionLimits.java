package io.kringle.http.server;

import java.time.Duration;

/**
 * What a client may take of the server.
 *
 * @param connections how many may be open; a further one evicts a connection that is waiting for
 *     its client
 * @param head the time in which the request line and the headers have to come; for the first
 *     request it starts with the connection and includes the TLS handshake
 * @param idle a connection is closed after this time without a request, or without the client
 *     taking anything of an answer
 * @param body the time in which the body of a request has to come
 * @param response the time that a handler has from the end of the request on
 */
public record ConnectionLimits(
    int connections, Duration head, Duration idle, Duration body, Duration response) {}
