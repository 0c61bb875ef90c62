package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.common.io.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Verifies the stored blobs piece by piece, to find damage that no reader has met. */
final class Scrubber {
  /** Enough for 340 GiB a day, at well under one percent of a core. */
  private static final long BYTES_PER_SECOND = 4 << 20;

  static final Duration PAUSE_BETWEEN_PASSES = Duration.ofMinutes(1);

  static final Duration ATTRIBUTE_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Bounds the cost of a check, so that many copies take turns instead. */
  private static final int MAX_FILES_PER_CHECK = 1_000;

  private static final Logger LOG = Logs.get(Scrubber.class);

  private final NavigableMap<BlobId, BlobFile> files;
  private @Nullable BlobFile current;
  private int piece;
  private boolean isStarted;
  private @Nullable BlobId nextToCheck;

  Scrubber(NavigableMap<BlobId, BlobFile> files) {
    this.files = files;
  }

  /** Schedules the steps and the checks on one thread. Further calls have no effect. */
  @SuppressWarnings("FutureReturnValueIgnored") // Justification: the task handles its failures.
  synchronized void start(ScheduledExecutorService background) {
    if (!isStarted) {
      isStarted = true;
      stepAfter(PAUSE_BETWEEN_PASSES, background);
      long nanos = ATTRIBUTE_CHECK_INTERVAL.toNanos();
      background.scheduleWithFixedDelay(this::tryCheck, nanos, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void tryCheck() {
    try {
      checkAttributes();
    } catch (KringleException e) {
      logUnlessClosed(e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Justification: the task handles its failures.
  private void stepAfter(Duration delay, ScheduledExecutorService background) {
    background.schedule(
        () -> stepAfter(tryStep(), background), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private Duration tryStep() {
    try {
      return step();
    } catch (KringleException e) {
      logUnlessClosed(e);
      return PAUSE_BETWEEN_PASSES;
    }
  }

  private static void logUnlessClosed(KringleException failure) {
    if (failure.kind() != KringleException.Kind.CLOSED) {
      LOG.warn("cannot verify a blob: {}", failure.getMessage());
    }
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
      Optional<BasicFileAttributes> whole =
          attributes(file).filter(found -> found.size() >= file.manifest().length());
      if (whole.isPresent()) {
        file.verifyIfModified(whole.get().lastModifiedTime().toMillis());
      } else if (file.manifest().pieces() > 0) {
        file.verify(file.manifest().pieces() - 1, (at, chunk) -> {});
      }
    }
  }

  private static Optional<BasicFileAttributes> attributes(BlobFile file) {
    try {
      return Optional.of(Files.readAttributes(file.data(), BasicFileAttributes.class));
    } catch (IOException unreadable) {
      return Optional.empty();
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
