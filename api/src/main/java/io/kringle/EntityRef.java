package io.kringle;

import java.time.Duration;

/**
 * Sends commands to one entity (an actor that is addressed by key), wherever it lives. The first
 * command activates it. Thread-safe and cheap to create.
 *
 * <p>An entity handles the commands of one node in the order of the calls, which need not wait for
 * each other. A call fails with
 *
 * <ul>
 *   <li>{@code NO_SERVICE} if no member or client has hosted the type for three seconds;
 *   <li>a {@link ServiceException} with the same code and body if the entity threw one;
 *   <li>{@code REFUSED} if the entity threw another exception or exceeded {@link
 *       EntityType#MAX_HANDLER_TIME}, or its state cannot be deserialized;
 *   <li>{@code INVALID} or {@code TOO_LARGE} if the command does not fit the type or the limits;
 *   <li>{@code OVERLOADED} or {@code UNAVAILABLE} if the command was not handled and never will be;
 *   <li>{@code TIMEOUT} or {@code OUTCOME_UNKNOWN} if it may have been handled, or may still be.
 * </ul>
 *
 * @param <C> the commands
 * @param <R> the replies
 */
public interface EntityRef<C, R> {
  /** The options of calls that state none: a timeout of 10 s. */
  CallOptions DEFAULT_OPTIONS = CallOptions.timeout(Duration.ofSeconds(10));

  /** Returns the key of the entity. */
  String key();

  /** Sends a command, and completes with its reply. */
  default KringleFuture<R> ask(C command) {
    return ask(command, DEFAULT_OPTIONS);
  }

  /**
   * Sends a command, and completes with its reply. A durable entity whose effect has no reply
   * discards the effect, and the call fails with {@code REFUSED}.
   *
   * @param options a durable entity remembers an idempotency key with its reply for ten minutes,
   *     and rejects another command with that key as {@code INVALID}, as an actor does any key. The
   *     priority has no effect
   */
  KringleFuture<R> ask(C command, CallOptions options);

  /** Sends a command that needs no reply, and completes when the entity has handled it. */
  default KringleFuture<Void> tell(C command) {
    return tell(command, DEFAULT_OPTIONS);
  }

  /** Like {@link #tell(Object)}, with options as for {@link #ask(Object, CallOptions)}. */
  KringleFuture<Void> tell(C command, CallOptions options);
}
