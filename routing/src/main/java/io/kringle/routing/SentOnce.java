package io.kringle.routing;

import io.kringle.ring.Message;

/**
 * A request that its origin sends to one peer once; without an answer it makes a new request. So
 * the peer keeps no answer, of which a busy node has a hundred thousand in a second. It keeps one
 * bit, and drops a copy that the network has made: the origin takes a refusal for proof that
 * nothing was done, and a copy might be carried out.
 */
public interface SentOnce extends Message {}
