package io.kringle.actors;

import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import io.kringle.KringleException;
import java.time.Duration;

/**
 * A service request for the {@link KringleActors#services} actor, for use with {@code
 * AskPattern.askWithStatus}.
 *
 * @param key the key whose owner handles the request
 * @param service the name of the service
 * @param request the content; the array must not be modified
 * @param timeout the maximum time to wait for the response; positive
 * @param replyTo receives the response or a {@link KringleException}
 */
// Justification: the array is passed on once, and these records are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record ServiceCall(
    String key,
    String service,
    byte[] request,
    Duration timeout,
    ActorRef<StatusReply<byte[]>> replyTo) {}
