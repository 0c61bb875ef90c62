package io.kringle.routing;

import io.kringle.ring.Message;

/**
 * Marks a request that is sent only once, to one peer; a retry is a new request. The peer caches no
 * reply, of which a busy node has 100 000 a second. It keeps one bit to drop duplicates made by the
 * network: the origin treats a refusal as proof that nothing happened, so no duplicate may run.
 */
public interface SentOnce extends Message {}
