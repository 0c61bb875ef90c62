package io.kringle.caches.protocol;

import io.kringle.caches.messages.CacheItem.Entry;
import io.kringle.caches.messages.CacheItem.Usage;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.CollectionView;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Changes several cache entries of a shard, and its totals, in one replicated write. */
final class ShardBatch {

  private final Shard shard;
  private final CollectionView items;
  private final CollectionView.WriteBatch batch;
  private final Map<String, Change> changes = new LinkedHashMap<>();
  private final List<String> removed = new ArrayList<>();

  private record Change(Usage before, Usage after) {}

  ShardBatch(Shard shard) {
    this.shard = shard;
    items = shard.context.items();
    batch = items.batch();
  }

  /** Removes an entry, and returns the bytes that this frees. */
  long remove(String key, Entry entry) {
    long bytes = CacheLayout.entryBytes(key, entry.value());
    batch.remove(key);
    removed.add(key);
    count(key, -1, -bytes, 0);
    return bytes;
  }

  /** Adds an entry. An earlier one of its key must have been removed. */
  void add(String key, Entry entry, long maxBytes) {
    batch.put(key, entry);
    batch.markAddsStoredData();
    count(key, 1, CacheLayout.entryBytes(key, entry.value()), maxBytes);
  }

  private void count(String key, int entries, long bytes, long maxBytes) {
    String cache = CacheLayout.cacheOf(key);
    Change change = changes.computeIfAbsent(cache, this::unchanged);
    Usage usage = change.after();
    Usage after =
        new Usage(
            usage.entries() + entries,
            usage.bytes() + bytes,
            maxBytes > 0 ? maxBytes : usage.maxBytes(),
            shard.arc().ownerOf(cache).orElse(shard.context.tokens().caller()));
    changes.put(cache, new Change(change.before(), after));
  }

  private Change unchanged(String cache) {
    Usage usage = items.find(Usage.class, CacheLayout.USAGES + cache).orElse(Usage.NONE);
    return new Change(usage, usage);
  }

  /** Proposes the batch, unless it is empty, and returns the response or the rejection. */
  <R extends Message> Result<R> propose(R response) {
    batch.respondWith(response);
    return propose().map(Result::<R>failed).orElseGet(() -> Result.ok(response));
  }

  int removals() {
    return removed.size();
  }

  Optional<Failure> propose() {
    if (changes.isEmpty()) {
      return Optional.empty();
    }
    ArcCaches arc = shard.arc();
    changes.forEach((cache, change) -> {
      if (change.after().entries() == 0) {
        batch.remove(CacheLayout.USAGES + cache);
      } else {
        batch.put(CacheLayout.USAGES + cache, change.after());
      }
    });
    Optional<Failure> rejection = items.change(batch);
    if (rejection.isEmpty()) {
      changes.forEach((cache, change) -> arc.account(cache, change.before(), change.after()));
      removed.forEach(shard.references::forget);
    }
    return rejection;
  }
}
