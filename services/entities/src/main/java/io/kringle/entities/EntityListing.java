package io.kringle.entities;

import io.kringle.EntityTypeStatus;
import io.kringle.KringleFuture;
import java.util.List;

/** Lists the types of entities that an access token may see, for the HTTP gateway. Thread-safe. */
public interface EntityListing {
  /**
   * As {@link io.kringle.KringleEntities#list}, in a ring that has only names with these prefixes.
   */
  KringleFuture<List<EntityTypeStatus>> list(List<String> prefixes);
}
