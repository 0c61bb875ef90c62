package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of a scan over a {@link KringleMap}, with the guarantees of a {@link StorePage}.
 *
 * @param entries the entries, each with a value
 * @param next the cursor for the next page; empty on the last page
 * @param <V> the type of the values
 */
public record MapPage<V>(List<MapEntry<V>> entries, Optional<String> next) {
  /** Copies the list. */
  public MapPage {
    entries = List.copyOf(entries);
  }
}
