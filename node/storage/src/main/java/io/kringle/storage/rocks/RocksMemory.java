package io.kringle.storage.rocks;

import static io.kringle.common.SettingRules.require;

import com.sun.management.OperatingSystemMXBean;
import io.kringle.common.HeapShares;
import io.kringle.common.io.Logs;
import io.kringle.common.settings.SettingsReader;
import io.kringle.storage.StorageOptions;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The memory limits of RocksDB. A limit of 0 follows the memory that the process may use.
 *
 * @param cacheBytes size of the caches of blocks and blobs together, 1 MiB to 1 TiB
 * @param memtableBytes size of a memtable, 1 MiB to 1 GiB; a node normally has up to five, and
 *     about eight while its disk is behind
 */
public record RocksMemory(long cacheBytes, long memtableBytes) {
  private static final Logger LOG = Logs.get(RocksMemory.class);
  private static final long MIN_BYTES = 1L << 20;
  private static final long MAX_CACHE = 1L << 40;
  private static final long MAX_MEMTABLE = 1L << 30;

  /** The least that a node chooses by itself. */
  static final RocksMemory SMALL = new RocksMemory(64 << 20, 16 << 20);

  /** For the JVM, socket buffers and {@link #SMALL}. The launcher leaves as much. */
  private static final long MIN_OUTSIDE_HEAP = 320 << 20;

  /** The shares of the memory outside the heap. Most of it is left to the page cache. */
  private static final int CACHE_DIVISOR = 32;

  private static final int MEMTABLE_DIVISOR = 64;

  /** On a full disk, the reserve must hold a flush of all tables and a new write-ahead log. */
  private static final int MEMTABLES_IN_RESERVE = 4;

  /** Larger memtables slow each write, and lengthen the start after a crash. */
  private static final long MAX_CHOSEN_MEMTABLE = 128 << 20;

  /** The defaults of {@code reference.conf}. */
  public static final RocksMemory DEFAULT =
      SettingsReader.defaults("store.rocksdb.", RocksMemory.class);

  public RocksMemory {
    require(
        cacheBytes == 0 || (cacheBytes >= MIN_BYTES && cacheBytes <= MAX_CACHE),
        "cache",
        "must be between 1 MiB and 1 TiB, or 0",
        cacheBytes);
    require(
        memtableBytes == 0 || (memtableBytes >= MIN_BYTES && memtableBytes <= MAX_MEMTABLE),
        "memtable",
        "must be between 1 MiB and 1 GiB, or 0",
        memtableBytes);
  }

  /** Returns the limits for this process. In a container, the JVM reports the container's limit. */
  static RocksMemory of(StorageOptions options) {
    return options
        .settings(RocksMemory.class)
        .fittedTo(totalBytes() - HeapShares.maxHeapBytes(), options.reserveBytes());
  }

  /** Logs a warning if this process has too little memory. */
  static void warnOfShortage() {
    shortage(HeapShares.maxHeapBytes(), totalBytes()).ifPresent(LOG::warn);
  }

  private static long totalBytes() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getTotalMemorySize()
        : 0;
  }

  /** Returns a warning if the system would kill a node whose heap and caches are full. */
  static Optional<String> shortage(long heapBytes, long totalBytes) {
    long neededBytes = heapBytes + MIN_OUTSIDE_HEAP;
    return totalBytes == 0 || neededBytes <= totalBytes
        ? Optional.empty()
        : Optional.of(
            ("this process may use only %d MiB of memory, but a node with a heap of %d MiB needs"
                    + " %d MiB, so the system may kill it under load: raise the memory limit, or"
                    + " lower the heap (-Xmx)")
                .formatted(totalBytes >> 20, heapBytes >> 20, neededBytes >> 20));
  }

  /** Replaces each 0, given the memory outside the heap and the reserve of the disk. */
  RocksMemory fittedTo(long spareBytes, long reserveBytes) {
    long cache = Math.min(MAX_CACHE, spareBytes / CACHE_DIVISOR);
    long memtable =
        Math.min(
            MAX_CHOSEN_MEMTABLE,
            Math.min(spareBytes / MEMTABLE_DIVISOR, reserveBytes / MEMTABLES_IN_RESERVE));
    return new RocksMemory(
        cacheBytes == 0 ? Math.max(SMALL.cacheBytes, cache) : cacheBytes,
        memtableBytes == 0 ? Math.max(SMALL.memtableBytes, memtable) : memtableBytes);
  }
}
