package io.kringle.entities.http;

import io.kringle.EntityTypeStatus;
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
}
