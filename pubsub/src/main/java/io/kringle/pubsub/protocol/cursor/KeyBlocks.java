package io.kringle.pubsub.protocol.cursor;

import io.kringle.pubsub.protocol.support.CachedPayloads;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the ordering keys that the filters of a topic pass while they catch up, in blocks of
 * consecutive messages. After the loss of a server, thousands of filters read the same messages:
 * the first finds their keys, and the others skip each block without a match.
 */
final class KeyBlocks {
  static final int SIZE = 64;

  private static final int MAX_BYTES = 16 << 20;
  private static final int KEY_BYTES = 48;

  private final CachedPayloads memory;
  private final Map<Long, Block> blocks = new HashMap<>();
  private int epoch;
  private long bytes;
  private boolean isUsed;

  private static final class Block {
    /** In the order of the messages, and sorted once it is full. */
    final String[] keys = new String[SIZE];

    int count;
  }

  KeyBlocks(CachedPayloads memory) {
    this.memory = memory;
  }

  /** Notes the key of a message, if those before it in its block are known. */
  void add(int ofEpoch, long sequence, String key) {
    if (ofEpoch > epoch || bytes > MAX_BYTES) {
      clear();
      epoch = Math.max(epoch, ofEpoch);
    }
    int index = (int) (sequence % SIZE);
    Block block =
        index == 0
            ? blocks.computeIfAbsent(sequence / SIZE, _ -> newBlock())
            : blocks.get(sequence / SIZE);
    if (block != null && block.count == index && ofEpoch == epoch) {
      block.keys[block.count++] = key;
      if (block.count == SIZE) {
        Arrays.sort(block.keys);
      }
      take(KEY_BYTES + (long) Character.BYTES * key.length());
    }
  }

  private Block newBlock() {
    take((long) Long.BYTES * SIZE);
    return new Block();
  }

  private void take(long more) {
    isUsed = true;
    bytes += more;
    memory.add(more);
  }

  /**
   * Returns whether a block begins with this message, and is known to have no key with a prefix.
   */
  boolean lacks(int ofEpoch, long sequence, String prefix) {
    Block block = sequence % SIZE == 0 && ofEpoch == epoch ? blocks.get(sequence / SIZE) : null;
    if (block == null || block.count < SIZE) {
      return false;
    }
    isUsed = true;
    int found = Arrays.binarySearch(block.keys, prefix);
    return found < 0 && (-found > SIZE || !block.keys[-found - 1].startsWith(prefix));
  }

  /** Forgets all keys, unless they have been used since the last call. */
  void age() {
    if (!isUsed) {
      clear();
    }
    isUsed = false;
  }

  void clear() {
    memory.add(-bytes);
    bytes = 0;
    blocks.clear();
  }
}
