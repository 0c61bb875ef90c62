package io.kringle;

/**
 * The code of one type of entity (an actor per key), for {@link KringleEntities#register}: a {@link
 * DurableEntity}, or an {@code ActorEntity} of {@code kringle-entities}. Applications do not
 * implement it.
 *
 * @param <C> the commands
 * @param <R> the replies
 */
public interface EntityDefinition<C, R> {
  /** Returns the type that this defines. */
  EntityType<C, R> type();
}
