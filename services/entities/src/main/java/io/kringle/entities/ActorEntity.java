package io.kringle.entities;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import io.kringle.EntityDefinition;
import io.kringle.EntityType;
import io.kringle.Headers;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Defines entities as ordinary behaviors of Akka Typed, for {@link
 * io.kringle.KringleEntities#register}. {@code docs/guides/entities.md} has an example.
 *
 * <p>The first command to a key starts an actor on the member that owns the key. The actor is
 * stopped, and loses its state, when it is idle, when its key moves, or when too many are active.
 * Commands are delivered at most once. While a key moves, or the network is partitioned, two
 * members may each have an actor for it; a {@link io.kringle.DurableEntity} has one history even
 * then.
 *
 * <p>If the behavior throws, its caller fails with {@code REFUSED}, and a new actor receives the
 * remaining commands. After a {@link io.kringle.ServiceException}, which its caller receives, the
 * actor goes on; if its setup throws one, all waiting callers receive it. An actor that spends
 * {@link EntityType#MAX_HANDLER_TIME} on a command is interrupted and replaced, and its caller
 * fails with {@code OUTCOME_UNKNOWN}. Actors run in real time, so a {@code SimulatedRing} cannot
 * host them.
 *
 * @param system runs the actors; terminate it after the node is closed
 * @param behavior creates the behavior for a key, on the actor's thread
 * @param message wraps a command and the receiver of its reply in a message of the behavior. The
 *     reply to a {@code tell} is dropped
 * @param <C> the commands
 * @param <R> the replies
 * @param <M> the messages of the behavior
 */
public record ActorEntity<C, R, M>(
    EntityType<C, R> type,
    ActorSystem<?> system,
    Function<String, Behavior<M>> behavior,
    MessageFactory<C, R, M> message)
    implements EntityDefinition<C, R> {
  /**
   * Wraps a command, the receiver of its reply and its headers in a message of the behavior.
   *
   * @param <C> the commands
   * @param <R> the replies
   * @param <M> the messages of the behavior
   */
  @FunctionalInterface
  public interface MessageFactory<C, R, M> {
    /** Returns the message. */
    M create(C command, ActorRef<R> replyTo, Headers headers);
  }

  /** Rejects nulls. */
  public ActorEntity {
    Objects.requireNonNull(type, "the type is null");
    Objects.requireNonNull(system, "the actor system is null");
    Objects.requireNonNull(behavior, "the behavior is null");
    Objects.requireNonNull(message, "the message function is null");
  }

  /** Returns a definition whose behavior reads no headers. */
  public static <C, R, M> ActorEntity<C, R, M> of(
      EntityType<C, R> type,
      ActorSystem<?> system,
      Function<String, Behavior<M>> behavior,
      BiFunction<C, ActorRef<R>, M> message) {
    Objects.requireNonNull(message, "the message function is null");
    return new ActorEntity<>(
        type, system, behavior, (command, replyTo, headers) -> message.apply(command, replyTo));
  }
}
