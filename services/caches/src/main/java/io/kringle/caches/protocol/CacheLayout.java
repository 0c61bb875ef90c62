package io.kringle.caches.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.caches.messages.CacheKey;
import io.kringle.common.Bytes;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.Shards;
import io.kringle.ring.Id;

/** Maps cache keys to shards and storage keys, and computes the space that an entry takes. */
public final class CacheLayout {
  /** The number makes the entries {@linkplain CollectionKind#isDisposable disposable}. */
  public static final CollectionKind KIND = new CollectionKind(40);

  public static final Shards SHARDS = new Shards(KIND, CacheKey.SHARDS);

  public static final String ENTRIES = "e/";
  public static final String USAGES = "u/";

  /** The storage key, checksum and heap objects around an item. */
  private static final int OVERHEAD_BYTES = 256;

  private CacheLayout() {}

  /** Returns the collection that stores a key. */
  public static Id shardOf(CacheKey key) {
    return SHARDS.collectionOf(itemOf(key));
  }

  static String entriesOf(String cache) {
    return ENTRIES + cache + "/";
  }

  public static String itemOf(CacheKey key) {
    return entriesOf(key.cache()) + key.key();
  }

  public static String cacheOf(String entryKey) {
    return entryKey.substring(ENTRIES.length(), entryKey.indexOf('/', ENTRIES.length()));
  }

  public static long entryBytes(String entryKey, Bytes value) {
    return OVERHEAD_BYTES + entryKey.getBytes(UTF_8).length + (long) value.size();
  }

  public static long usageBytes(String cache) {
    return entryBytes(USAGES + cache, Bytes.EMPTY);
  }
}
