package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.Manifest;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The verified pieces of one copy of a blob, and the readers that wait for more. Thread-safe. */
final class PresentPieces {
  private final Manifest manifest;
  private final BitSet present = new BitSet();
  private long changes;
  private @Nullable KringleException downloadFailure;

  PresentPieces(Manifest manifest) {
    this.manifest = manifest;
  }

  synchronized BitSet snapshot() {
    return (BitSet) present.clone();
  }

  synchronized boolean has(int piece) {
    return present.get(piece);
  }

  synchronized boolean isComplete() {
    return present.cardinality() == manifest.pieces();
  }

  /** Returns the total length of the pieces. */
  synchronized long bytes() {
    int last = present.length() - 1;
    return last < 0
        ? 0
        : (present.cardinality() - 1L) * manifest.pieceSize() + manifest.pieceLength(last);
  }

  /** Returns a number that grows with each change. */
  synchronized long changes() {
    return changes;
  }

  synchronized void set(int from, int toExclusive, boolean isPresent) {
    present.set(from, toExclusive, isPresent);
    changes++;
    notifyAll();
  }

  synchronized void failReaders(@Nullable KringleException reason) {
    downloadFailure = reason;
    notifyAll();
  }

  /** Makes the waiting readers run their checks again. */
  synchronized void wakeReaders() {
    notifyAll();
  }

  /**
   * Waits until one of the wanted pieces is present, and returns it.
   *
   * @param checkOpen throws if the reader must give up; takes no lock
   */
  synchronized int awaitAny(BitSet wanted, Duration stallTimeout, Runnable checkOpen) {
    long seen = -1;
    long since = 0;
    while (true) {
      checkOpen.run();
      BitSet available = snapshot();
      available.and(wanted);
      if (!available.isEmpty()) {
        return available.nextSetBit(0);
      }
      if (downloadFailure != null) {
        throw downloadFailure.withCurrentStack();
      }
      if (seen != changes) {
        seen = changes;
        since = System.nanoTime();
      }
      long left = TimeUnit.NANOSECONDS.convert(stallTimeout) - (System.nanoTime() - since);
      if (left <= 0) {
        throw new KringleException(
            Kind.UNAVAILABLE,
            "no piece of blob %s has arrived for %d s: no reachable node has piece %d"
                .formatted(manifest.id(), stallTimeout.toSeconds(), wanted.nextSetBit(0)));
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw FileIo.interrupted();
      }
    }
  }
}
