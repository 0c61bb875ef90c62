package io.kringle.entities.messages;

import io.kringle.EntityType;
import io.kringle.common.Ranges;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/**
 * The requests of operators to the owner of a durable entity, and their responses. A request that
 * fails gets an {@link EntityMessage.Failed}.
 */
public sealed interface MaintenanceMessage extends Message {
  /** Requests a {@link Backlog}. */
  record Inspect(EntityId entity) implements MaintenanceMessage {}

  /** The timers and the outbox of an entity, with the time on its clock. */
  record Backlog(long time, List<EntityMetadata.Timer> timers, List<Outgoing> outbox)
      implements MaintenanceMessage {
    public Backlog {
      Ranges.number("a time", time);
      timers = List.copyOf(timers);
      outbox = List.copyOf(outbox);
    }
  }

  /** A request that is answered with {@link Removed}. */
  sealed interface Removal extends MaintenanceMessage {
    EntityId entity();
  }

  /** Removes a timer. */
  record DropTimer(EntityId entity, String name) implements Removal {
    public DropTimer {
      Ranges.length("the name of a timer", name, EntityType.MAX_NAME_BYTES);
    }
  }

  /** Removes a message from the outbox. */
  record DropMessage(EntityId entity, long id) implements Removal {}

  /** Removes the state, the timers and the outbox. */
  record Purge(EntityId entity) implements Removal {}

  /** Tells whether there was anything to remove. */
  record Removed(boolean wasPresent) implements MaintenanceMessage {}

  /**
   * Requests a {@link Page} of the entities of a type that store anything.
   *
   * @param from the {@code next} of the previous page; empty for the first
   */
  record ListEntities(String type, String from) implements MaintenanceMessage {
    public ListEntities {
      EntityType.checkName(type);
    }
  }

  /** Some entities of a type, and where the next page starts unless this is the last. */
  record Page(List<EntityId> entities, Optional<String> next) implements MaintenanceMessage {
    public Page {
      entities = List.copyOf(entities);
    }
  }
}
