package io.kringle;

import java.util.Objects;

/**
 * Defines entities (keyed actors) whose state survives their node, as a function from state and
 * command to an {@link EntityEffect}.
 *
 * <pre>{@code
 * EntityType<Long, Long> type = EntityType.of("counter", Long.class, Long.class);
 * node.entities().register(DurableEntity.of(type, Long.class, 0L,
 *     (count, delta, effect) -> effect.persist(count + delta).reply(count + delta)));
 * }</pre>
 *
 * <p>Each entity is linearizable. A command takes effect once, even if its node dies, and its
 * reply, messages and timers happen if and only if its state was committed. The state is an entry
 * of the map {@link EntityType#mapName}. Fields that the state's class does not declare stay in
 * that record, until {@link EntityEffect#replace} drops them.
 *
 * @param initialState the state of an entity that has stored none
 * @param <S> the state
 * @param <C> the commands
 * @param <R> the replies
 */
public record DurableEntity<S, C, R>(
    EntityType<C, R> type, Class<S> stateClass, S initialState, Handler<S, C, R> handler)
    implements EntityDefinition<C, R> {
  /** Rejects nulls. */
  public DurableEntity {
    Objects.requireNonNull(type, "the type is null");
    Objects.requireNonNull(stateClass, "the class of the state is null");
    Objects.requireNonNull(initialState, "the initial state is null");
    Objects.requireNonNull(handler, "the handler is null");
  }

  /** Returns a definition. */
  public static <S, C, R> DurableEntity<S, C, R> of(
      EntityType<C, R> type, Class<S> stateClass, S initialState, Handler<S, C, R> handler) {
    return new DurableEntity<>(type, stateClass, initialState, handler);
  }

  /**
   * Decides what a command does. It runs on a handler thread, for one command of an entity at a
   * time. It may run again for the same command, with only one result committed, so anything that
   * it does beside its result may repeat.
   *
   * @param <S> the state
   * @param <C> the commands
   * @param <R> the replies
   */
  @FunctionalInterface
  public interface Handler<S, C, R> {
    /**
     * Returns the effect of a command. If it throws, nothing changes, and the caller fails with
     * {@code REFUSED}, or with the same {@link ServiceException}; a timer or a message of another
     * entity is retried instead. After {@link EntityType#MAX_HANDLER_TIME}, the thread is
     * interrupted, the command fails likewise, and the entity goes on without waiting for the
     * return.
     *
     * @param state a private copy
     * @param effect the empty effect, from which to derive the result; it has the command's headers
     */
    EntityEffect<S, C, R> handle(S state, C command, EntityEffect<S, C, R> effect);
  }
}
