package io.kringle.entities.http;

import io.kringle.EntityTypeStatus;
import java.util.List;

/** The JSON documents of entities. */
public final class EntityJson {
  private EntityJson() {}

  /** The response of {@code GET /v1/entities}. */
  public record Listing(List<EntityTypeStatus> types) {}

  /** The number of entities that the purge of a type has deleted. */
  public record Purged(long purged) {}
}
