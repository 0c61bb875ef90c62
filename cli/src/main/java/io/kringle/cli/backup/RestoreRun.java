package io.kringle.cli.backup;

import io.kringle.cli.client.BoundedOperations;
import io.kringle.cli.support.CommandFailure;
import io.kringle.ring.Arc;
import io.kringle.spi.RestorePlan;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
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
  boolean restore(InputStream file) throws IOException {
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
    backup.forEachBlob(file, progress, blobs);
  }

  /** Writes the records with a prefix in a range to a ring in use, and returns their number. */
  long merge(InputStream file, String prefix, Arc range) throws IOException {
    return writePages(file, Optional.of(prefix), range);
  }

  private long writePages(InputStream file, Optional<String> prefix, Arc range) throws IOException {
    BoundedOperations writes = new BoundedOperations(MAX_IN_FLIGHT);
    AtomicLong merged = new AtomicLong();
    backup.forEachPage(
        file,
        progress,
        page -> {
          byte[] selected = range.isCircle() ? page : backup.select(page, range);
          Runnable write = () -> merged.addAndGet(ring.write(plan, prefix, selected));
          writes.submit(() -> CompletableFuture.runAsync(write, writers));
        });
    writes.await();
    return merged.get();
  }
}
