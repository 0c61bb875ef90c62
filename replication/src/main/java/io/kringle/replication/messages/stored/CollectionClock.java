package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import java.nio.ByteBuffer;

/** The stored clock of a feature's replicated data, which continues across backup and restore. */
public final class CollectionClock {
  /**
   * The key of the hidden item that holds the offset of a restored collection's clock from its
   * arc's clock. It sorts first, and no handler's item has it.
   */
  public static final String KEY = "";

  private CollectionClock() {}

  /** Returns whether a storage key is that of a collection's clock. */
  public static boolean isClock(String key) {
    return StorageKeys.keyOnCollection(key).filter(KEY::equals).isPresent();
  }

  /** Returns the offset in the value of a clock item. */
  public static long offset(Bytes clock) {
    return clock.size() == Long.BYTES ? ByteBuffer.wrap(clock.array()).getLong() : 0;
  }
}
