package io.kringle.blobs.runtime.disk;

import io.kringle.blobs.messages.BlobId;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Verifies durable and pinned blobs piece by piece, to find damage that no reader has met. */
final class Scrubber {
  /** Enough for 340 GiB a day, at well under one percent of a core. */
  private static final long BYTES_PER_SECOND = 4 << 20;

  static final Duration PAUSE_BETWEEN_PASSES = Duration.ofMinutes(1);

  static final Duration ATTRIBUTE_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Bounds the cost of a check, so that many copies take turns instead. */
  private static final int MAX_FILES_PER_CHECK = 1_000;

  private final NavigableMap<BlobId, BlobFile> files;
  private @Nullable BlobFile current;
  private int piece;
  private @Nullable BlobId nextToCheck;

  Scrubber(NavigableMap<BlobId, BlobFile> files) {
    this.files = files;
  }

  /** Finds removed and rewritten files, which a pass over all pieces might reach only in hours. */
  void checkAttributes() {
    Map<BlobId, BlobFile> due = nextToCheck == null ? files : files.tailMap(nextToCheck);
    nextToCheck = null;
    int checked = 0;
    for (BlobFile file : due.values()) {
      if (checked++ == MAX_FILES_PER_CHECK) {
        nextToCheck = file.manifest().id();
        return;
      }
      if (file.isCache() || !file.isComplete()) {
        continue;
      }
      if (file.data().toFile().length() < file.manifest().length()) {
        file.verify(file.manifest().pieces() - 1, (at, chunk) -> {});
      } else {
        file.verifyIfModified();
      }
    }
  }

  /** Verifies the next piece, and returns the time until the next step. Not thread-safe. */
  Duration step() {
    while (current == null
        || !current.exists()
        || current.isCache()
        || piece == current.manifest().pieces()) {
      Map.Entry<BlobId, BlobFile> next =
          current == null ? files.firstEntry() : files.higherEntry(current.manifest().id());
      piece = 0;
      if (next == null) {
        current = null;
        return PAUSE_BETWEEN_PASSES;
      }
      current = next.getValue();
    }
    current.verify(piece++, (at, chunk) -> {});
    return Duration.ofSeconds(current.manifest().pieceSize()).dividedBy(BYTES_PER_SECOND);
  }
}
