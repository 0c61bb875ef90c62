/**
 * The base class of all errors. Only {@link OutcomeUnknownError} leaves open whether an operation has taken effect.
 * Every other error is a definite answer.
 */
export class KringleError extends Error {
  /**
   * @param kind the ring's name for the cause, such as `"too-large"`; empty if the class says it all
   * @param status the HTTP status; 0 if no response arrived
   */
  constructor(
    message: string,
    readonly kind = "",
    readonly status = 0,
  ) {
    super(message);
    this.name = new.target.name;
  }
}

/** The operation may have taken effect, or may still do so. Retries did not find out before the deadline. */
export class OutcomeUnknownError extends KringleError {}

/** No node could serve the operation before the deadline. It had no effect. */
export class UnavailableError extends KringleError {}

/** A queue, quota or disk is full. The operation had no effect; retry later. */
export class OverloadedError extends UnavailableError {}

/** The address, certificate or client folder is wrong, or something other than Kringle has answered. */
export class ConfigurationError extends KringleError {}

/** The token is missing, invalid or revoked, or does not permit the operation. */
export class AccessError extends KringleError {}

/** An argument is malformed, out of range or too large. */
export class InvalidError extends KringleError {}

/** A value cannot be encoded, or the stored bytes are not in the codec's format. */
export class CodecError extends KringleError {}

/** A condition does not hold, or the current state prevents the operation. Nothing was written. */
export class ConflictError extends KringleError {}

/** The key has seen a newer fencing token. Nothing was written. */
export class FencedError extends KringleError {}

/** No process hosts the service or entity, no subscriber accepted the anycast, or the blob does not exist. */
export class NotFoundError extends KringleError {}

/** The handler of a service or entity threw an unexpected error. */
export class HandlerError extends KringleError {}

/** Another holder kept the lease for the whole wait. */
export class LeaseTakenError extends KringleError {}

/** The lease has expired or was revoked. Another process may hold it now. */
export class LeaseLostError extends KringleError {}

/** The client is closed, or the ring has ended a stream for good. */
export class ClosedError extends KringleError {}

/** The topic no longer retains `count` messages from the sequence number `first`. Iterate again to go on. */
export class MissedMessagesError extends KringleError {
  constructor(
    readonly first: bigint,
    readonly count: bigint,
  ) {
    super(
      `the topic has dropped ${count} unread messages from number ${first}: ` +
        "read faster, raise its retention, or use a durable subscription",
    );
  }
}

/** An expected error of a service or entity. A handler throws it, and its caller receives it. */
export class ServiceError extends KringleError {
  /**
   * @param code what went wrong, such as `"sold-out"`
   * @param body a JSON value or bytes with details, up to 64 KiB
   */
  constructor(
    readonly code: string,
    readonly body?: unknown,
  ) {
    super(code, "service-error");
  }
}

/** Thrown by a handler to make its task a dead task, or its message a dead letter, without further attempts. */
export class NonRetryableError extends Error {
  override name = "NonRetryableError";
}

/** Thrown by a task's handler to fail the attempt, and delay the next one by `delay` milliseconds. */
export class RetryAfterError extends Error {
  override name = "RetryAfterError";

  constructor(
    reason: string,
    readonly delay: number,
  ) {
    super(reason);
  }
}

/** Thrown by the handler of an anycast to pass the message on to another subscriber. */
export class DeclineError extends Error {
  override name = "DeclineError";
}
