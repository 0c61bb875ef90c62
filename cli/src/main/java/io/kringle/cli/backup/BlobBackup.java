package io.kringle.cli.backup;

import io.kringle.cli.blobs.BlobClient;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.BlobJson;
import java.io.IOException;
import java.io.InputStream;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Copies the content of blobs between a ring and a backup file. The descriptions and names of blobs
 * are replicated data, which every backup contains.
 */
final class BlobBackup {
  private final BlobClient ring;
  private long copied;

  BlobBackup(NodeClient node) {
    ring = new BlobClient(node);
  }

  /** Returns the number of blobs that have been written or restored. */
  long copied() {
    return copied;
  }

  /** Appends all blobs to a file; {@code progress} receives the size of the file. */
  void writeAll(BackupFormat.FrameWriter file, LongConsumer progress) throws IOException {
    ring.forEach(
        blob -> {
          var header = new BlobFrames.Header(blob.id(), blob.length(), blob.wantedCopies());
          try (InputStream content = ring.open(blob.id())) {
            BlobFrames.write(file, header, content, progress);
            copied++;
          } catch (CommandFailure failure) {
            // A blob that was deleted after it was listed is not missing from the backup.
            if (failure.exit() != Exit.NOT_FOUND) {
              throw CommandFailure.failed(
                  "the blob %s cannot be read (if it is lost, delete it): %s"
                      .formatted(blob.id(), failure.getMessage()));
            }
          }
        });
  }

  /** Stores a blob if the restored ring lists it without content, so that it can be repeated. */
  void restore(BlobFrames.Header blob, InputStream content) {
    try {
      BlobJson.Status status = ring.status(blob.id());
      if (status.nodes().stream()
          .noneMatch(copy -> copy.durable() && copy.pieces() == status.blob().pieces())) {
        String id =
            ring.put(
                    content,
                    blob.length(),
                    Optional.empty(),
                    Optional.of(blob.copies()),
                    sent -> {})
                .id();
        if (!id.equals(blob.id())) {
          throw CommandFailure.failed("its content in the file has another id, " + id);
        }
        copied++;
      }
    } catch (CommandFailure failure) {
      if (failure.exit() != Exit.NOT_FOUND) {
        throw new CommandFailure(
            failure.exit(),
            "the ring is open, but the blob %s and those after it are missing until you repeat the command: %s"
                .formatted(blob.id(), failure.getMessage()));
      }
    }
  }

  /** Prints a note about the content of all blobs to standard error, if the ring has any. */
  void warnOfAll(String predicate) throws IOException {
    LongSummaryStatistics lengths = new LongSummaryStatistics();
    try {
      ring.forEach(blob -> lengths.accept(blob.length()));
      if (lengths.getCount() > 0) {
        System.err.printf(
            "note: the content of %s (%s) %s%n",
            BackupSummary.count(lengths.getCount(), "blob"),
            TextTable.size(lengths.getSum()),
            predicate);
      }
    } catch (CommandFailure failure) {
      // A node of version 0.1.0 has no such route, and no blobs.
      if (failure.exit() != Exit.NOT_FOUND) {
        System.err.println("note: the content of blobs, if there are any, " + predicate);
      }
    }
  }
}
