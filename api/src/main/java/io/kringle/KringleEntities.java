package io.kringle;

import java.util.List;

/**
 * Runs one actor for each key, kept by the member that owns the key. Thread-safe.
 *
 * <pre>{@code
 * EntityType<Long, Long> type = EntityType.of("counter", Long.class, Long.class);
 * node.entities().register(DurableEntity.of(type, Long.class, 0L,
 *     (count, delta, effect) -> effect.persist(count + delta).reply(count + delta)));
 * long visits = node.entities().of(type).ref("home-page").ask(1L).await();
 * }</pre>
 *
 * <p>An entity is activated by its first command, and passivated when it is idle, when its key
 * moves, or when too many are active: a virtual actor (Bernstein et al. 2014, "Orleans: Distributed
 * Virtual Actors for Programmability and Scalability").
 */
public interface KringleEntities {
  /** Returns the entities of a type, on any member or client. The type need not be registered. */
  <C, R> Entities<C, R> of(EntityType<C, R> type);

  /**
   * Makes this member or client a host of a type. The owner of a key runs the entity itself if it
   * is a host, and otherwise uses the host that rendezvous hashing chooses. A client needs the role
   * {@code work} for the name; without it, its health reports {@link Finding#HOST_REFUSED}.
   *
   * @return a registration that withdraws this host when closed
   * @throws IllegalArgumentException if the type is already registered on this node, or its initial
   *     state cannot be serialized
   */
  Registration register(EntityDefinition<?, ?> definition);

  /**
   * Describes the registered types, in the order of their names, by asking every member for its
   * first 200. In a ring of more than 100 members, the result may be as old as the {@linkplain
   * MemberList#pollInterval poll interval}. Fails with {@code UNAVAILABLE} if not all members could
   * be asked. A client sees only the types that its token may monitor.
   */
  KringleFuture<List<EntityTypeStatus>> list();

  /**
   * Returns the timers and undelivered messages of a durable entity; none if it does not exist. A
   * client needs the role {@code read}.
   *
   * <p>This method and those that drop or purge call no handler, so they also work if the handler
   * is blocked or the type is not registered. They do not affect actors. They fail with {@code
   * INVALID} if a name is invalid, and a change may have happened after {@code TIMEOUT} or {@code
   * OUTCOME_UNKNOWN}.
   *
   * @param type the name of the type
   */
  KringleFuture<EntityBacklog> backlog(String type, String key);

  /** Cancels a timer, and returns whether it was running. A client needs the role {@code admin}. */
  KringleFuture<Boolean> dropTimer(String type, String key, String name);

  /**
   * Removes a message from its sender's outbox, so that the later ones can be delivered, and
   * returns whether it was there. A receiver that has already read the message may still handle it.
   * Fails with {@code REFUSED} unless it is the oldest message to its receiver. A client needs the
   * role {@code admin}.
   *
   * @param key the key of the sender
   */
  KringleFuture<Boolean> dropMessage(String type, String key, long id);

  /**
   * Deletes the state, timers and undelivered messages of a durable entity, atomically, and returns
   * whether it had any. A later command or message starts from the initial state. The entity still
   * recognizes the retries of earlier commands. A client needs the role {@code admin}.
   */
  KringleFuture<Boolean> purge(String type, String key);

  /**
   * {@linkplain #purge Purges} all durable entities of a type one by one, and returns how many had
   * anything to delete. Entities that get a command or a message meanwhile may remain. After a
   * failure, some may have been purged. A client needs the role {@code admin}.
   */
  KringleFuture<Long> purgeType(String type);
}
