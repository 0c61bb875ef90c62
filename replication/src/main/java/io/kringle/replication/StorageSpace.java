package io.kringle.replication;

/** The space that a node's storage has left before it reaches its limit. Immutable. */
public sealed interface StorageSpace {
  /** Returns which writes the storage accepts. */
  SpaceLevel level();

  /** Returns whether the node should release what it keeps only as an optimization. */
  default boolean isLow() {
    return level() != SpaceLevel.OK;
  }

  /** Returns the limit as a predicate, such as "less than 128 MiB free (store.reserve)". */
  String describeLimit();

  /**
   * Returns the bytes that can be written before disposable data shrinks, which is the first to
   * give way; negative beyond that.
   *
   * @param storedBytes the size of all data in the storage
   */
  default long spareBytes(long storedBytes) {
    return bytesBefore(storedBytes, 0.75, 2);
  }

  /**
   * Returns the bytes that are left before a threshold: a share of the limit in memory, or on a
   * disk a multiple of the reserve plus the {@link #compactionBytes}.
   */
  default long bytesBefore(long storedBytes, double shareOfLimit, double reserves) {
    if (this instanceof Memory memory) {
      return (long) ((double) memory.limitBytes() * shareOfLimit) - memory.usedBytes();
    }
    Disk disk = (Disk) this;
    return disk.freeBytes()
        - compactionBytes(storedBytes)
        - (long) ((double) disk.reserveBytes() * reserves);
  }

  /** Returns the disk space for a copy of a compaction's input, which is at most 1 GiB. */
  static long compactionBytes(long storedBytes) {
    return Math.min(storedBytes, 1L << 30);
  }

  /** Formats a size in whole MiB, rounded down, or in KiB below 1 MiB. */
  static String format(long bytes) {
    return bytes > 0 && bytes < 1 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
  }

  /**
   * The space on a disk. New data is rejected below the reserve; replication continues down to half
   * of it, and the rest is left for deletes and compactions.
   *
   * @param freeBytes usable bytes of the file system
   * @param reserveBytes the value of {@code store.reserve}
   */
  record Disk(long freeBytes, long reserveBytes) implements StorageSpace {
    private static final long NOMINAL_RESERVE = 128L << 20;

    /** Returns a disk in the given state, for a storage that has no file system to measure. */
    public static Disk of(SpaceLevel level) {
      long free =
          switch (level) {
            case OK -> Long.MAX_VALUE;
            case LOW -> NOMINAL_RESERVE / 2;
            case FULL -> 0;
          };
      return new Disk(free, NOMINAL_RESERVE);
    }

    @Override
    public SpaceLevel level() {
      if (freeBytes == 0 || freeBytes < reserveBytes / 2) {
        return SpaceLevel.FULL;
      }
      return freeBytes < reserveBytes ? SpaceLevel.LOW : SpaceLevel.OK;
    }

    @Override
    public String describeLimit() {
      return "less than " + format(reserveBytes) + " free (store.reserve)";
    }
  }

  /**
   * The space in the heap.
   *
   * @param usedBytes estimated heap usage of all in-memory storages of the JVM
   * @param limitBytes usage from which new data is rejected
   * @param hardLimitBytes usage from which replicated data is rejected too
   */
  record Memory(long usedBytes, long limitBytes, long hardLimitBytes) implements StorageSpace {
    private static final double LOW_THRESHOLD = 0.8;

    @Override
    public SpaceLevel level() {
      if (usedBytes >= hardLimitBytes) {
        return SpaceLevel.FULL;
      }
      return usedBytes >= limitBytes ? SpaceLevel.LOW : SpaceLevel.OK;
    }

    /** Returns whether 80 % of the limit is in use. */
    @Override
    public boolean isLow() {
      return usedBytes >= limitBytes * LOW_THRESHOLD;
    }

    @Override
    public String describeLimit() {
      return "reached the memory limit of " + format(limitBytes) + " (store.memory-share)";
    }
  }
}
