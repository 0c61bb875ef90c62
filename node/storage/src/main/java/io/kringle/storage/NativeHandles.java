package io.kringle.storage;

import java.util.List;

/** Closes native RocksDB objects. */
final class NativeHandles {
  private NativeHandles() {}

  /** Closes the handles in reverse order. */
  static void close(List<? extends AutoCloseable> handles) {
    for (int i = handles.size() - 1; i >= 0; i--) {
      close(handles.get(i));
    }
  }

  private static void close(AutoCloseable handle) {
    try {
      handle.close();
    } catch (Exception impossible) {
      throw new AssertionError("failed to release a native RocksDB object", impossible);
    }
  }
}
