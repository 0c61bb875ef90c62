package io.kringle.caches.protocol;

import io.kringle.CacheStatus;
import io.kringle.caches.messages.CacheItem.Usage;
import io.kringle.caches.messages.CacheMessage.Description;
import io.kringle.caches.messages.CacheMessage.Totals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Computes the status of each cache by adding up the totals of several key ranges. */
final class CacheListing {

  private final Map<String, CacheStatus> caches = new TreeMap<>();
  private final Set<Integer> counted = new HashSet<>();

  /**
   * Adds the response of a shard's leader, and returns the end of the counted shards from there.
   */
  int add(int shard, Description arc) {
    // An arc that spans id 0 or two sectors is asked twice.
    if (counted.add(shard)) {
      counted.addAll(arc.shards());
      add(arc.caches());
    }

    int last = shard;
    while (counted.contains(last + 1)) {
      last++;
    }
    return last;
  }

  void add(List<Totals> arc) {
    arc.forEach(totals -> caches.merge(totals.cache(), status(totals), CacheListing::sum));
  }

  private static CacheStatus status(Totals totals) {
    Usage usage = totals.usage();
    return new CacheStatus(
        totals.cache(),
        usage.entries(),
        usage.bytes(),
        usage.maxBytes() == 0 ? OptionalLong.empty() : OptionalLong.of(usage.maxBytes()),
        totals.hits(),
        totals.misses(),
        totals.evictions());
  }

  private static CacheStatus sum(CacheStatus one, CacheStatus other) {
    return new CacheStatus(
        one.name(),
        one.entries() + other.entries(),
        one.bytes() + other.bytes(),
        one.maxBytes().isPresent() ? one.maxBytes() : other.maxBytes(),
        one.hits() + other.hits(),
        one.misses() + other.misses(),
        one.evictions() + other.evictions());
  }

  List<CacheStatus> caches() {
    return List.copyOf(caches.values());
  }
}
