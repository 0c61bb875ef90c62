package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of a scan over a {@link KringleMap}, with the guarantees of a {@link StorePage}.
 *
 * @param entries the entries, each with a value
 * @param next the cursor for the next page; empty on the last page
 * @param missing the unavailable ranges whose keys this page lacks; empty unless the scan is
 *     {@linkplain ScanOptions#allowingPartial partial}
 * @param <V> the type of the values
 */
public record MapPage<V>(List<MapEntry<V>> entries, Optional<String> next, List<IdRange> missing) {
  /** Copies the lists. */
  public MapPage {
    entries = List.copyOf(entries);
    missing = List.copyOf(missing);
  }
}
