package io.kringle.entities.http;

import io.kringle.EntityBacklog;
import io.kringle.EntityTypeStatus;
import io.kringle.http.model.JsonBytes;
import java.util.List;

/** The JSON documents of entities. */
public final class EntityJson {
  private EntityJson() {}

  /** The response of {@code GET /v1/entities}. */
  public record Listing(List<Summary> types) {}

  /** A type of entity; see {@link EntityTypeStatus}. */
  public record Summary(
      String name, int members, long active, long activations, long messages, long largestMailbox) {
    static Summary of(EntityTypeStatus type) {
      return new Summary(
          type.name(),
          type.members(),
          type.active(),
          type.activations(),
          type.messages(),
          type.largestMailbox());
    }
  }

  /** The timers and undelivered messages of an entity; see {@link EntityBacklog}. */
  public record Backlog(List<Timer> timers, List<Outgoing> messages) {
    static Backlog of(EntityBacklog backlog) {
      return new Backlog(
          backlog.timers().stream().map(Timer::of).toList(),
          backlog.messages().stream().map(Outgoing::of).toList());
    }
  }

  /** A running timer. */
  public record Timer(String name, long remainingMillis, JsonBytes command) {
    static Timer of(EntityBacklog.Timer timer) {
      return new Timer(timer.name(), timer.remaining().toMillis(), JsonBytes.of(timer.command()));
    }
  }

  /** An undelivered message. Its id is text, because JavaScript would round the number. */
  public record Outgoing(String id, String type, String key, long ageMillis, JsonBytes command) {
    static Outgoing of(EntityBacklog.Message message) {
      return new Outgoing(
          Long.toString(message.id()),
          message.type(),
          message.key(),
          message.age().toMillis(),
          JsonBytes.of(message.command()));
    }
  }

  /** The number of entities that the purge of a type has deleted. */
  public record Purged(long purged) {}
}
