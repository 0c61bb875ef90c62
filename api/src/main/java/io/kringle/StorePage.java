package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of the results of a scan over the store's keys. To read all keys, pass {@link #next} to
 * {@link KringleStore#scan} until it is empty.
 *
 * <p>A scan returns each key that exists throughout the scan exactly once, even while nodes join or
 * leave. A key that is written or deleted during the scan may be missing. A page can be short or
 * even empty if the next keys could not be read in time.
 *
 * @param entries the entries in ascending order of the keys' UTF-8 bytes, each with a value;
 *     bounded by the limit and by 4 MiB
 * @param next the cursor for the next page; empty on the last page. The cursor reveals no key
 *     outside the scan's prefix
 * @param missing the unavailable ranges whose keys this page lacks; empty unless the scan is
 *     {@linkplain ScanOptions#allowingPartial partial}
 */
public record StorePage(List<StoreEntry> entries, Optional<String> next, List<IdRange> missing) {
  /** Copies the lists. */
  public StorePage {
    entries = List.copyOf(entries);
    missing = List.copyOf(missing);
  }
}
