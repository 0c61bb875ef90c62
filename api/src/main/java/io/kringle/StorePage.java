package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * A page of a scan. To read all keys, call {@link KringleStore#scan} with {@link #next} until it is
 * empty.
 *
 * <p>A scan returns each key that exists all the while exactly once, even when nodes join or leave.
 * A key that is written or deleted during the scan may be missing. A page can be short, even empty,
 * if the next keys could not be read in time.
 *
 * @param entries the entries in the order of their ids, each with a value; up to the limit or 4 MiB
 * @param next the argument for the next page; empty if this is the last. It reveals no key outside
 *     the prefix of the scan
 */
public record StorePage(List<StoreEntry> entries, Optional<String> next) {
  /** Copies the list. */
  public StorePage {
    entries = List.copyOf(entries);
  }
}
