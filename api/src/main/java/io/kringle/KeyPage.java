package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of keys, without values, from a scan with the guarantees of a {@link StorePage}.
 *
 * @param keys the keys that have a value, in ascending order of their UTF-8 bytes
 * @param next the cursor for the next page; empty on the last page
 * @param missing the unavailable ranges whose keys this page lacks; empty unless the scan is
 *     {@linkplain ScanOptions#allowingPartial partial}
 */
public record KeyPage(List<String> keys, Optional<String> next, List<IdRange> missing) {
  /** Copies the lists. */
  public KeyPage {
    keys = List.copyOf(keys);
    missing = List.copyOf(missing);
  }
}
