package io.kringle.entities.protocol;

import io.kringle.EntityType;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.HostingMessage.EffectHeaders;
import io.kringle.entities.messages.HostingMessage.Send;
import io.kringle.entities.messages.HostingMessage.TimerChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the application's code for one type of entity, with serialized commands and replies. */
public sealed interface HostedType {
  /** Returns a new watch, for one batch or one actor. */
  CallWatch watch();

  /** A type whose entities have durable state. */
  non-sealed interface Durable extends HostedType {
    /** Runs a task on a thread that may call {@link #handle}. */
    void execute(Runnable task);

    /**
     * Calls the application's function. An empty state is the initial one.
     *
     * @throws io.kringle.UnfinishedException if the process that was to run it is gone
     */
    Result<Transition> handle(String key, Optional<Bytes> state, Bytes command);

    /** Returns the media type of the states. */
    Optional<String> contentType();
  }

  /**
   * The effect of a command. No value exceeds {@link EntityType#MAX_VALUE_BYTES}.
   *
   * @param state the state afterwards; empty if none is stored
   * @param isDeleted whether the running timers are cancelled
   * @param response the reply, or an expected error, which comes without an effect
   * @param payer the label of the token for which the state, tasks and messages count
   */
  record Transition(
      Optional<Bytes> state,
      boolean isDeleted,
      Handled response,
      List<Send> messages,
      List<TimerChange> timers,
      EffectHeaders headers,
      Optional<String> payer) {
    public static Transition withoutEffect(Optional<Bytes> state, Handled response) {
      return new Transition(
          state, false, response, List.of(), List.of(), EffectHeaders.NONE, Optional.empty());
    }

    /** Returns the payer for the label of a token, which may be anonymous. */
    public static Optional<String> payerOf(String label) {
      return label.equals(FairShare.ANONYMOUS) ? Optional.empty() : Optional.of(label);
    }
  }

  /** A type whose entities are actors that keep their state in memory. */
  non-sealed interface Actors extends HostedType {
    /**
     * Starts an actor, without running the application's code on this thread.
     *
     * @param stopped runs once, on any thread, after the actor's last message. It receives the
     *     failure or the expected error if the actor could not start
     */
    Actor spawn(String key, CallWatch watch, Consumer<Optional<Outcome>> stopped);
  }

  /** A running actor. No method blocks. */
  interface Actor {
    /**
     * Adds a command to the mailbox.
     *
     * @param queued is asked for an obstacle before the behavior gets the command
     * @param done runs at most once, on any thread, and not while the command is in the mailbox
     * @return tells whether the actor has taken the command from the mailbox
     */
    BooleanSupplier deliver(
        Command command, Duration timeout, QueuedCommand queued, Consumer<Outcome> done);

    /** Stops the actor after the commands in its mailbox. */
    void stop();
  }
}
