package io.kringle.storage.rocks;

import static io.kringle.common.SettingRules.require;

import io.kringle.common.settings.SettingsReader;

/**
 * The memory limits of RocksDB.
 *
 * @param cacheBytes size of the block cache, 1 MiB to 1 TiB
 * @param memtableBytes size of a memtable, 1 MiB to 1 GiB; a node normally has up to five, and
 *     about eight while its disk is behind
 */
public record RocksMemory(long cacheBytes, long memtableBytes) {
  private static final long MIN_BYTES = 1L << 20;
  private static final long MAX_CACHE = 1L << 40;
  private static final long MAX_MEMTABLE = 1L << 30;

  /** The defaults of {@code reference.conf}. */
  public static final RocksMemory DEFAULT =
      SettingsReader.defaults("store.rocksdb.", RocksMemory.class);

  public RocksMemory {
    require(
        cacheBytes >= MIN_BYTES && cacheBytes <= MAX_CACHE,
        "cache",
        "must be between 1 MiB and 1 TiB",
        cacheBytes);
    require(
        memtableBytes >= MIN_BYTES && memtableBytes <= MAX_MEMTABLE,
        "memtable",
        "must be between 1 MiB and 1 GiB",
        memtableBytes);
  }
}
