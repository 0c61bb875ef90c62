package io.kringle.cli.backup;

import io.kringle.cli.support.CommandFailure;
import io.kringle.ring.Arc;
import io.kringle.spi.RestorePlan;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/** Writes a verified backup to a ring, with at most {@value #MAX_IN_FLIGHT} pages in flight. */
final class RestoreRun {
  static final int MAX_IN_FLIGHT = 4;

  private final BackupEndpoint ring;
  private final VerifiedBackup backup;
  private final RestorePlan plan;
  private final Executor writers;
  private final LongConsumer progress;

  /** Prepares a restore; {@code progress} receives the number of bytes read. */
  RestoreRun(
      BackupEndpoint ring,
      VerifiedBackup backup,
      int epochs,
      Executor writers,
      LongConsumer progress) {
    this.ring = ring;
    this.backup = backup;
    this.plan = backup.plan(epochs);
    this.writers = writers;
    this.progress = progress;
  }

  /**
   * Fills an empty ring, and opens it.
   *
   * @return false if an earlier run has already written all pages
   */
  boolean restore(InputStream in) throws IOException {
    VerifiedBackup.SecondPass file = backup.reread(in, progress);
    boolean needsPages = ring.begin(plan);
    try {
      if (needsPages) {
        writePages(file, Optional.empty(), Arc.CIRCLE);
      }
      ring.finish(plan);
    } catch (CommandFailure failure) {
      throw new CommandFailure(
          failure.exit(),
          "the restore is unfinished, and the ring stays closed until you repeat the command: "
              + failure.getMessage());
    }
    return needsPages;
  }

  /** Passes on the blobs, which only an open ring can store. */
  void restoreBlobs(InputStream file, VerifiedBackup.BlobConsumer blobs) throws IOException {
    backup.reread(file, progress).forEachBlob(blobs);
  }

  /** Writes the records with a prefix in a range to a ring in use, and returns their number. */
  long merge(InputStream file, String prefix, Arc range) throws IOException {
    return writePages(backup.reread(file, progress), Optional.of(prefix), range);
  }

  private long writePages(VerifiedBackup.SecondPass file, Optional<String> prefix, Arc range)
      throws IOException {
    Window window = new Window();
    file.forEachPage(
        page -> {
          byte[] selected = range.isCircle() ? page : backup.select(page, range);
          window.shrinkTo(MAX_IN_FLIGHT - 1);
          window.writes.add(
              CompletableFuture.supplyAsync(() -> ring.write(plan, prefix, selected), writers));
        });
    window.shrinkTo(0);
    return window.merged;
  }

  /** The writes in flight, oldest first. */
  private static final class Window {
    final Deque<CompletableFuture<Integer>> writes = new ArrayDeque<>();
    long merged;

    void shrinkTo(int size) {
      try {
        while (writes.size() > size) {
          merged += writes.remove().join();
        }
      } catch (CompletionException failure) {
        throw CommandFailure.unwrap(failure);
      }
    }
  }
}
