package io.kringle.http.server;

import java.time.Duration;

/**
 * The limits and timeouts of the connections of a server.
 *
 * @param connections the maximum number; a further connection evicts one that is waiting for its
 *     client
 * @param head the timeout for the request line and headers; for the first request it starts with
 *     the connection and includes the TLS handshake
 * @param idle the maximum time without a request, or without progress in sending a response
 * @param body the timeout for the request body, or for each pause in a streamed one
 * @param response the timeout of the handler, from the end of the request
 * @param responseBytes the memory of the responses and events that clients have not read yet
 */
public record ConnectionLimits(
    int connections,
    Duration head,
    Duration idle,
    Duration body,
    Duration response,
    long responseBytes) {}
