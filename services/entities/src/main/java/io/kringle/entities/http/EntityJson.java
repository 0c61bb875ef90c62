package io.kringle.entities.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.EntityTypeStatus;
import io.kringle.Headers;
import io.kringle.http.model.JsonBytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The JSON documents of entities. */
public final class EntityJson {
  private EntityJson() {}

  /** The response of {@code GET /v1/entities}. */
  public record Listing(List<EntityTypeStatus> types) {}

  /** The number of entities that the purge of a type has deleted. */
  public record Purged(long purged) {}

  /** A {@code command} event; it has no state if the entity has stored none. */
  public record EntityCommand(
      String key, Optional<JsonBytes> state, JsonBytes command, Headers headers) {}

  /**
   * The result that a host posts for a command. Every field is optional; without {@code headers},
   * what it sends has those of the command.
   */
  public record Effect(
      Optional<JsonBytes> state,
      Optional<Boolean> delete,
      Optional<JsonBytes> reply,
      Optional<List<EntityMessage>> messages,
      Optional<List<EntityTimer>> timers,
      Optional<List<EntityTask>> tasks,
      Optional<List<Publication>> publications,
      Optional<Headers> headers) {}

  /** A command to another durable entity. */
  public record EntityMessage(
      @JsonProperty(required = true) String type,
      @JsonProperty(required = true) String key,
      @JsonProperty(required = true) JsonBytes command) {}

  /** Starts a timer, or cancels it if there is no command. */
  public record EntityTimer(
      @JsonProperty(required = true) String name,
      Optional<Long> delayMillis,
      Optional<JsonBytes> command) {}

  /** A task to enqueue; {@code options} has the parameters of an enqueue. */
  public record EntityTask(
      @JsonProperty(required = true) String queue,
      @JsonProperty(required = true) JsonBytes task,
      Optional<Map<String, String>> options) {}

  /** A message to publish. */
  public record Publication(
      @JsonProperty(required = true) String topic,
      @JsonProperty(required = true) JsonBytes message) {}
}
