package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.common.HeapShares;
import java.lang.management.ManagementFactory;

/** Estimates how much heap the rows of in-memory tables take, assuming compressed references. */
final class HeapUsage {
  /** Tree entry, cell, hash node and slot, and the wrappers and headers of key and value. */
  private static final int ROW_OVERHEAD = 184;

  /** The same in the key index, whose rows share an empty value and are in no hash table. */
  private static final int KEY_OVERHEAD = 104;

  /** Page slot, wrapper and array header. */
  private static final int LOG_ENTRY_OVERHEAD = 40;

  private static final int LARGE_ARRAY = 64 << 10;
  private static final int ARRAY_HEADER = 16;
  private static final int MIN_G1_REGION = 1 << 20;

  private HeapUsage() {}

  static long ofRow(Bytes key, Bytes value) {
    return (value.size() == 0 ? KEY_OVERHEAD : ROW_OVERHEAD) + key.size() + ofArray(value.size());
  }

  static long ofQueues(int count) {
    return (long) count * ROW_OVERHEAD;
  }

  /** Also fits an item in an {@link ItemQueue}. */
  static long ofLogEntry(Bytes entry) {
    return LOG_ENTRY_OVERHEAD + ofArray(entry.size());
  }

  /** G1 does not split an array across regions, so one of 600 kB occupies a region of 1 MiB. */
  private static long ofArray(int size) {
    if (size < LARGE_ARRAY || size + ARRAY_HEADER > MIN_G1_REGION || !Collector.HAS_SMALL_REGIONS) {
      return size;
    }
    return MIN_G1_REGION / (MIN_G1_REGION / (size + ARRAY_HEADER));
  }

  /** Initialized on first use, because loading the management beans is slow. */
  private static final class Collector {
    /** G1 aims for 2048 regions, so they exceed the minimum size in larger heaps. */
    static final boolean HAS_SMALL_REGIONS =
        HeapShares.maxHeapBytes() < 4096L * MIN_G1_REGION
            && ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(bean -> bean.getName().startsWith("G1"));
  }
}
