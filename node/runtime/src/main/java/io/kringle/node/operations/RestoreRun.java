package io.kringle.node.operations;

import io.kringle.ring.Arc;
import io.kringle.spi.RestorePlan;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Writes a verified backup to a ring. */
public final class RestoreRun {
  private final BackupEndpoint ring;
  private final VerifiedBackup backup;
  private final RestorePlan plan;
  private final Writers writers;
  private final LongConsumer progress;

  /** Runs the writes of pages, which may overlap. Both methods throw the failure of a write. */
  public interface Writers {
    /** Runs each write on the calling thread. */
    Writers SEQUENTIAL = Runnable::run;

    /** Starts a write, and blocks while too many are in progress. */
    void submit(Runnable write);

    /** Blocks until all writes have ended. */
    default void await() {}
  }

  /** Prepares a restore; {@code progress} receives the number of bytes read. */
  public RestoreRun(
      BackupEndpoint ring,
      VerifiedBackup backup,
      RestorePlan plan,
      Writers writers,
      LongConsumer progress) {
    this.ring = ring;
    this.backup = backup;
    this.plan = plan;
    this.writers = writers;
    this.progress = progress;
  }

  /**
   * Fills an empty ring with all but access tokens and sessions, and opens it.
   *
   * @return false if an earlier run has already written all pages
   */
  // Justification for the broad catch: each endpoint has its own exception, which is passed on.
  @SuppressWarnings("IllegalCatch")
  public boolean restore(InputStream file) throws IOException {
    boolean needsPages = ring.begin(plan);
    try {
      if (needsPages) {
        writePages(file, Optional.empty(), Arc.CIRCLE);
      }
      ring.finish(plan);
    } catch (RuntimeException failure) {
      throw new OperationFailure(
          "the restore is unfinished, and the ring stays closed until you repeat the command",
          failure);
    }
    return needsPages;
  }

  /** Passes on the blobs, which only an open ring can store. */
  public void restoreBlobs(InputStream file, VerifiedBackup.BlobConsumer blobs) throws IOException {
    backup.forEachBlob(file, progress, blobs);
  }

  /** Writes the records with a prefix in a range to a ring in use, and returns their number. */
  public long merge(InputStream file, String prefix, Arc range) throws IOException {
    return writePages(file, Optional.of(prefix), range);
  }

  private long writePages(InputStream file, Optional<String> prefix, Arc range) throws IOException {

    AtomicLong merged = new AtomicLong();
    backup.forEachPage(
        file,
        progress,
        page ->
            (prefix.isEmpty() ? Optional.of(page) : backup.select(page, prefix.get(), range))
                .ifPresent(selected ->
                    writers.submit(() -> merged.addAndGet(ring.write(plan, prefix, selected)))));
    writers.await();
    return merged.get();
  }
}
