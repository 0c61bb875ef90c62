package io.kringle.actors;

import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;

/**
 * A service request delivered to an actor. See {@link KringleActors#register}.
 *
 * @param request the content; the array must not be modified
 * @param replyTo receives one response or error
 */
// Justification: the array is passed on once, and these records are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record ServedRequest(byte[] request, ActorRef<StatusReply<byte[]>> replyTo) {}
