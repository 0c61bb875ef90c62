package io.kringle.cli.tasks;

import io.kringle.cli.support.CommandFailure;
import io.kringle.common.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Derives a deduplication key for each line of a task file, so that loading the file again adds no
 * duplicate tasks. The file is loaded under a name. A key depends on the name, the content of the
 * line and the number of equal lines before it, but not on its position: a file may be edited and
 * loaded again.
 *
 * <p>Occurrences are counted in an open-addressing table of primitives, since a map of boxed values
 * for millions of lines would not fit the heap of the command line.
 */
final class LineDeduplicationKeys {
  /** Takes 48 MiB. */
  static final int MAX_DISTINCT_LINES = 3_000_000;

  private static final int KEY_BYTES = 16;

  private final byte[] name;
  private final MessageDigest sha256 = Sha256.newDigest();
  private long[] hashes = new long[1024];

  /** Zero marks a free slot. */
  private int[] counts = new int[hashes.length];

  private int size;

  LineDeduplicationKeys(String name) {
    this.name = (name.length() + ":" + name).getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the key of the next line.
   *
   * @throws CommandFailure after {@link #MAX_DISTINCT_LINES}
   */
  String next(byte[] line) {
    sha256.update(name);
    byte[] digest = sha256.digest(line);
    int occurrence = count(ByteBuffer.wrap(digest).getLong());
    return HexFormat.of().formatHex(digest, 0, KEY_BYTES) + "-" + occurrence;
  }

  private int count(long hash) {
    if (size > hashes.length / 4 * 3) {
      grow();
    }
    int slot = slot(hash);
    if (counts[slot] == 0 && ++size > MAX_DISTINCT_LINES) {
      throw CommandFailure.failed(
          "--unique supports at most " + MAX_DISTINCT_LINES + " distinct lines; split the file");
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
