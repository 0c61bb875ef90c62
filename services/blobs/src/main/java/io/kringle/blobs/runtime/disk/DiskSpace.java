package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import java.nio.file.Path;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Reserves disk space for blobs before they are written. Java cannot preallocate a file, so a
 * reservation only excludes other blobs, and writers also {@link #check} the disk as they go.
 *
 * <p>The key-value store rejects writes when less than its reserve is free. Blobs give way earlier:
 * a reservation must leave twice that reserve, and writing stops at one and a half times.
 */
final class DiskSpace {
  private final LongSupplier usableBytes;
  private final long storeReserveBytes;
  private final LongPredicate evict;

  /** The message of a failure, given the missing MiB. */
  private final LongFunction<String> describe;

  private long reservedBytes;

  /** {@code evict} frees at least the given number of bytes, or returns false. */
  DiskSpace(LongSupplier usableBytes, long storeReserveBytes, LongPredicate evict) {
    this(
        usableBytes,
        storeReserveBytes,
        evict,
        missing ->
            "the disk lacks "
                + missing
                + " MiB for the blob, which must leave twice store.reserve free: delete or unpin"
                + " blobs, or enlarge the disk");
  }

  private DiskSpace(
      LongSupplier usableBytes,
      long storeReserveBytes,
      LongPredicate evict,
      LongFunction<String> describe) {
    this.describe = describe;
    this.usableBytes = usableBytes;
    this.storeReserveBytes = Math.min(storeReserveBytes, Long.MAX_VALUE / 4);
    this.evict = evict;
  }

  /** Returns the space for a file on another disk than the node's, where no reserve applies. */
  static DiskSpace ofTarget(Path target, LongSupplier usableBytes) {
    return new DiskSpace(
        usableBytes,
        0,
        bytes -> false,
        missing ->
            "cannot write %s: its disk lacks %d MiB; free space there, or choose another target"
                .formatted(target, missing));
  }

  /** Returns the bytes that blobs can still take, including the reserved ones. Blocks. */
  long room() {
    return usableBytes.getAsLong() - 2 * storeReserveBytes;
  }

  /** Blocks, and throws {@code NO_SPACE} if others have filled the disk since the reservation. */
  void check(long bytes) {
    long shortage = bytes + storeReserveBytes * 3 / 2 - usableBytes.getAsLong();
    if (shortage > 0 && !evict.test(shortage)) {
      throw full(shortage);
    }
  }

  private KringleException full(long shortage) {
    return new KringleException(Kind.NO_SPACE, describe.apply((shortage >> 20) + 1));
  }

  /** The space for bytes that one operation has yet to write. It starts empty. */
  final class Reservation implements AutoCloseable {
    private long remaining;

    /** Blocks while cached blobs are evicted, and throws {@code NO_SPACE} if that is not enough. */
    void growTo(long bytes) {
      while (true) {
        long usable = usableBytes.getAsLong();
        long shortage;
        synchronized (DiskSpace.this) {
          long more = Math.max(0, bytes - remaining);
          shortage = reservedBytes + more + 2 * storeReserveBytes - usable;
          if (more == 0 || shortage <= 0) {
            remaining += more;
            reservedBytes += more;
            return;
          }
        }
        if (!evict.test(shortage)) {
          throw full(shortage);
        }
      }
    }

    long remaining() {
      synchronized (DiskSpace.this) {
        return remaining;
      }
    }

    /** Records that the file system now accounts for these bytes. */
    void written(long bytes) {
      synchronized (DiskSpace.this) {
        long released = Math.min(bytes, remaining);
        remaining -= released;
        reservedBytes -= released;
      }
    }

    @Override
    public void close() {
      written(Long.MAX_VALUE);
    }
  }
}
