package io.kringle.workloads.caches;

import io.kringle.caches.messages.CacheItem;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks in a simulation that the cache entries stored on each node stay within their limits. */
final class SizeChecker {
  /**
   * While arcs move, a member receives entries before their leaders have learned that its share for
   * each shard has fallen.
   */
  private static final int MAX_EXCESS_FACTOR = 2;

  /** Leaders ask for the capacities of their members every 5 s, and a message may be lost. */
  private static final long SETTLING_NANOS = Duration.ofSeconds(16).toNanos();

  private static final long INTERVAL_NANOS = Duration.ofSeconds(4).toNanos();
  private static final int PAGE_BYTES = 1 << 20;

  /** For each shard, the range that contains only its id. */
  private static final List<Arc> SHARDS =
      CacheLayout.SHARDS.collections().stream().map(SizeChecker::around).toList();

  private final RingContext context;
  private final Stability stability;
  private final long budget;
  private final Map<String, Long> maxima;
  private long dueNanos;

  SizeChecker(RingContext context, Stability stability, long budget, Map<String, Long> maxima) {
    this.context = context;
    this.stability = stability;
    this.budget = budget;
    this.maxima = maxima;
  }

  private static Arc around(Id shard) {
    return new Arc(shard, Id.fromWords(shard.high(), shard.middle(), shard.low() + 1));
  }

  void check() {
    if (context.now() < dueNanos) {
      return;
    }
    dueNanos = context.now() + INTERVAL_NANOS;
    boolean isStable = stability.holdsSince(context.now() - SETTLING_NANOS);
    Map<Id, Map<String, CacheItem.Usage>> atLeaders = new HashMap<>();
    for (Application member : stability.members()) {
      Optional<Id> id = Optional.of(Id.ofHex(member.kringle().id()));
      List<Arc> led =
          member.machine().arcs().stream()
              .filter(arc -> arc.leader().equals(id))
              .map(ArcStatus::arc)
              .toList();
      long bytes = 0;
      for (int i = 0; i < SHARDS.size(); i++) {
        Id shard = CacheLayout.SHARDS.collection(i);
        Map<String, CacheItem.Usage> caches = read(member, SHARDS.get(i), isStable);
        for (Map.Entry<String, CacheItem.Usage> cache : caches.entrySet()) {
          bytes += cache.getValue().bytes() + CacheLayout.usageBytes(cache.getKey());
        }
        if (!caches.isEmpty() && led.stream().anyMatch(arc -> arc.contains(shard))) {
          atLeaders.put(shard, caches);
        }
      }
      compare(member + " stores", bytes, "budget", budget, isStable);
    }
    maxima.forEach((cache, max) -> {
      long bytes =
          atLeaders.values().stream()
              .mapToLong(caches -> caches.getOrDefault(cache, CacheItem.Usage.NONE).bytes())
              .sum();
      compare("the cache '" + cache + "' has", bytes, "maximum", max, isStable);
    });
  }

  private void compare(String subject, long bytes, String kind, long limit, boolean isStable) {
    if (bytes > limit * (isStable ? 1 : MAX_EXCESS_FACTOR)) {
      context.fail(
          "%s %d bytes of cache entries in %s ring, although its %s is %d"
              .formatted(subject, bytes, isStable ? "a stable" : "a changing", kind, limit));
    }
  }

  /** Counts the entries of each cache in a shard. A replica that is being copied has only some. */
  private Map<String, CacheItem.Usage> read(Application member, Arc shard, boolean isComplete) {
    Map<String, CacheItem.Usage> counted = new TreeMap<>();
    Map<String, CacheItem.Usage> recorded = new TreeMap<>();
    for (ArcStorage.StoredRecord row :
        member.machine().storage().scan(shard, Optional.empty(), PAGE_BYTES)) {
      String key = StorageKeys.keyOnCollection(row.key()).orElse("");
      if (RecordChecksum.open(context.codec(), row.record()).isEmpty()) {
        // The shard has a flipped bit, and waits for its repair.
        return new TreeMap<>();
      }
      if (key.startsWith(CacheLayout.ENTRIES)) {
        long bytes = CacheLayout.entryBytes(key, ((CacheItem.Entry) item(row)).value());
        counted.merge(
            CacheLayout.cacheOf(key),
            new CacheItem.Usage(1, bytes, 0),
            (sum, one) -> new CacheItem.Usage(sum.entries() + 1, sum.bytes() + bytes, 0));
      } else if (isComplete && key.startsWith(CacheLayout.USAGES)) {
        CacheItem.Usage usage = (CacheItem.Usage) item(row);
        recorded.put(
            key.substring(CacheLayout.USAGES.length()),
            new CacheItem.Usage(usage.entries(), usage.bytes(), 0));
      }
    }
    if (isComplete && !counted.equals(recorded)) {
      context.fail(
          "a shard on %s has the entries %s, but the totals %s"
              .formatted(member, counted, recorded));
    }
    return counted;
  }

  private Message item(ArcStorage.StoredRecord row) {
    Stored.CollectionItem item =
        (Stored.CollectionItem) RecordChecksum.open(context.codec(), row.record()).orElseThrow();
    return context.codec().decode(item.value().array());
  }
}
