package io.kringle.replication.service;

import io.kringle.ring.Message;

/**
 * A request to a {@link ReplicatedService}.
 *
 * @param <R> the type of the response, which the record must name where it implements this type
 */
// Justification: the client's signatures and its check of responses use the type parameter.
@SuppressWarnings("UnusedTypeParameter")
public interface LeaderRequest<R extends Message> extends Message {}
