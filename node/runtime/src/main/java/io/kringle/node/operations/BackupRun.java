package io.kringle.node.operations;

import io.kringle.node.BackupVerifier;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Writes a backup of all data in a ring to an output stream, one page at a time. It applies the
 * same checks as a restore, and writes the last frame only if all of them pass.
 */
public final class BackupRun {
  /** The maximum number of times that a backup is started. */
  private static final int MAX_ATTEMPTS = 10;

  /** Copies the content of blobs into a backup file. */
  public interface Blobs {
    /** Writes the blobs that the ring lists now, unless they are written. */
    void writeListed(BackupFormat.FrameWriter file, LongConsumer progress) throws IOException;

    /** Writes the blobs that the rows describe, and returns false if one of them is deleted. */
    boolean writeMissing(BackupVerifier rows, BackupFormat.FrameWriter file, LongConsumer progress)
        throws IOException;

    /** Returns the ids of the blobs whose content a partial backup lacks. */
    List<String> skipped();

    /** Returns the number of blobs that are written. */
    long copied();
  }

  private BackupRun() {}

  /**
   * Writes a whole backup.
   *
   * @param blobs the source of the blobs' content, if the backup includes it
   * @param progress receives the number of bytes written after each page, and may block
   */
  public static BackupContents write(
      BackupEndpoint ring, Optional<Blobs> blobs, OutputStream out, LongConsumer progress)
      throws IOException {
    BackupFormat.FrameWriter file = new BackupFormat.FrameWriter(out);
    BackupVerifier verifier = new BackupVerifier();
    Optional<String> cursor = Optional.empty();
    Optional<String> cut = Optional.empty();
    int cuts = 0;
    if (blobs.isPresent()) {
      file.write(BackupFormat.WITH_BLOBS, new byte[0]);
      blobs.get().writeListed(file, progress);
    }
    while (true) {
      BackupService.Page page = ring.read(cursor);
      if (!page.cut().equals(cut)) {
        if (++cuts > MAX_ATTEMPTS) {
          throw interrupted(blobs);
        }
        cut = page.cut();
        verifier = new BackupVerifier();
        file.write(BackupFormat.RESTART, new byte[0]);
        if (blobs.isPresent()) {
          // A new blob may be deleted long before the page that describes it is read.
          blobs.get().writeListed(file, progress);
        }
      }
      if (page.missing()) {
        verifier.skipSection(new Arc(Id.ofHex(page.from()), Id.ofHex(page.to())));
        file.write(BackupFormat.MISSING, HexFormat.of().parseHex(page.from() + page.to()));
        cursor = page.next();
        if (cursor.isEmpty()) {
          break;
        }
        continue;
      }
      if (page.first()) {
        verifier.startSection(new Arc(Id.ofHex(page.from()), Id.ofHex(page.to())));
        file.write(BackupFormat.SECTION, HexFormat.of().parseHex(page.from() + page.to()));
      }
      verifier.page(page.content());
      file.write(BackupFormat.PAGE, page.content());
      if (blobs.isPresent() && !blobs.get().writeMissing(verifier, file, progress)) {
        // The snapshot describes a blob that is gone, and a newer snapshot will not.
        // The fewer blobs are left to copy after the next cut, the fewer can be deleted first.
        blobs.get().writeListed(file, progress);
        cursor = Optional.empty();
        continue;
      }
      if (page.last()) {
        verifier.finishSection();
        file.write(BackupFormat.FINISHED, new byte[0]);
      }
      progress.accept(file.size());
      cursor = page.next();
      if (cursor.isEmpty()) {
        break;
      }
    }
    BackupVerifier.Counts counts = verifier.finish();
    file.end();
    return new BackupContents(
        counts,
        verifier.missing(),
        blobs.map(Blobs::skipped).orElse(List.of()),
        blobs.map(Blobs::copied).orElse(0L),
        blobs.isPresent() ? 0 : verifier.blobs().size(),
        file.size());
  }

  private static OperationFailure interrupted(Optional<Blobs> blobs) {
    return new OperationFailure(
        "the backup was interrupted %d times; retry when the ring is stable%s"
            .formatted(MAX_ATTEMPTS, blobs.isPresent() ? " and fewer blobs are deleted" : ""));
  }
}
