package io.kringle.cli.load;

/**
 * Counts how often each hash occurs, in an open-addressing table of primitives, since a map of
 * boxed values for millions of rows would not fit the heap of the command line.
 */
public final class Occurrences {
  /** Takes 48 MiB. */
  public static final int MAX_DISTINCT = 3_000_000;

  private long[] hashes = new long[1024];

  /** Zero marks a free slot. */
  private int[] counts = new int[hashes.length];

  private int size;

  /** Adds a hash and returns its count, or 0 if it is new and the table is full. */
  public int add(long hash) {
    if (size > hashes.length / 4 * 3) {
      grow();
    }
    int slot = slot(hash);
    if (counts[slot] == 0) {
      if (size == MAX_DISTINCT) {
        return 0;
      }
      size++;
    }
    hashes[slot] = hash;
    return ++counts[slot];
  }

  private int slot(long hash) {
    int mask = hashes.length - 1;
    int slot = (int) hash & mask;
    while (counts[slot] != 0 && hashes[slot] != hash) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void grow() {
    long[] oldHashes = hashes;
    int[] oldCounts = counts;
    hashes = new long[2 * oldHashes.length];
    counts = new int[hashes.length];
    for (int i = 0; i < oldHashes.length; i++) {
      if (oldCounts[i] != 0) {
        int slot = slot(oldHashes[i]);
        hashes[slot] = oldHashes[i];
        counts[slot] = oldCounts[i];
      }
    }
  }
}
