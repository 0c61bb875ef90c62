package io.kringle.cli.backup;

import io.kringle.BlobInfo;
import io.kringle.BlobStatus;
import io.kringle.cli.blobs.BlobClient;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TextTable;
import io.kringle.node.BackupVerifier;
import io.kringle.node.operations.BackupFormat;
import io.kringle.node.operations.BackupRun;
import io.kringle.node.operations.BlobFrames;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Copies the content of blobs between a ring and a backup file. The descriptions and names of blobs
 * are replicated data, which every backup contains.
 */
final class BlobBackup implements BackupRun.Blobs {
  private final BlobClient ring;
  private final Set<String> written = new HashSet<>();
  private final List<String> skipped = new ArrayList<>();
  private final boolean allowsPartial;
  private long copied;

  /** With {@code allowsPartial}, a blob that cannot be read is named in the file and skipped. */
  BlobBackup(NodeClient node, boolean allowsPartial) {
    this.allowsPartial = allowsPartial;
    ring = new BlobClient(node);
  }

  @Override
  public long copied() {
    return copied;
  }

  @Override
  public List<String> skipped() {
    return List.copyOf(skipped);
  }

  @Override
  public void writeListed(BackupFormat.FrameWriter file, LongConsumer progress) throws IOException {
    List<BlobInfo> listed = new ArrayList<>();
    try {
      ring.forEach(listed::add);
    } catch (CommandFailure unavailable) {
      // The list only saves time later: the sections decide which blobs the file needs.
    }
    for (BlobInfo blob : listed) {
      if (!written.contains(blob.id())) {
        write(blob, file, progress);
      }
    }
  }

  @Override
  public boolean writeMissing(
      BackupVerifier rows, BackupFormat.FrameWriter file, LongConsumer progress)
      throws IOException {
    for (String id : rows.blobs()) {
      if (!written.contains(id)) {
        Optional<BlobInfo> blob = find(id);
        if (blob.isEmpty() || !write(blob.get(), file, progress)) {
          // A name may have outlived a lost description. The ring notes that when it is looked up.
          rows.currentNameOfBlob(id).ifPresent(this::find);
          return false;
        }
      }
    }
    return true;
  }

  private Optional<BlobInfo> find(String blob) {
    try {
      return Optional.of(ring.status(blob).info());
    } catch (CommandFailure failure) {
      if (failure.exit() == Exit.NOT_FOUND) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** Appends a blob, and returns false if it was deleted before all of it had been read. */
  private boolean write(BlobInfo blob, BackupFormat.FrameWriter file, LongConsumer progress)
      throws IOException {
    if (allowsPartial && hasNoCopy(blob.id())) {
      return skip(blob, file);
    }
    long start = file.size();
    try (InputStream content = ring.open(blob.id())) {
      var header = new BlobFrames.Header(blob.id(), blob.length(), blob.wantedCopies());
      BlobFrames.write(file, header, content, progress);
    } catch (CommandFailure failure) {
      // Another time of creation shows that the blob was deleted and then stored again.
      boolean exists =
          failure.exit() != Exit.NOT_FOUND
              && find(blob.id()).filter(now -> now.created().equals(blob.created())).isPresent();
      if (exists && !allowsPartial) {
        throw CommandFailure.failed(
            "the blob %s cannot be read (if it is lost, delete it, or add --partial): %s"
                .formatted(blob.id(), failure.getMessage()));
      }
      if (file.size() > start) {
        file.write(BackupFormat.ABANDONED, new byte[0]);
      }
      return exists && skip(blob, file);
    }
    written.add(blob.id());
    copied++;
    return true;
  }

  /** Saves the time that a download would wait for its first piece. */
  private boolean hasNoCopy(String id) {
    try {
      BlobStatus status = ring.status(id);
      return status.info().pieces() > 0
          && status.nodes().stream().allMatch(copy -> copy.pieceCount() == 0);
    } catch (CommandFailure unknown) {
      return false;
    }
  }

  private boolean skip(BlobInfo blob, BackupFormat.FrameWriter file) throws IOException {
    file.write(BackupFormat.LOST_BLOB, HexFormat.of().parseHex(blob.id()));
    written.add(blob.id());
    skipped.add(blob.id());
    return true;
  }

  /**
   * Stores a blob if the restored ring lists it without content, so that it can be repeated.
   *
   * @param onlyName a name of the blob, if the backup has that but no description
   */
  void restore(BlobFrames.Header blob, InputStream content, Optional<String> onlyName) {
    try {
      if ((onlyName.isPresent() && find(blob.id()).isEmpty()) || lacksContent(blob.id())) {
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
        // The lookup connects the name with its blob again.
        onlyName.ifPresent(this::find);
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

  private boolean lacksContent(String id) {
    BlobStatus status = ring.status(id);
    return status.nodes().stream()
        .noneMatch(copy -> copy.durable() && copy.pieceCount() == status.info().pieces());
  }

  /** Prints a note about the content of all blobs to standard error, if the ring has any. */
  void warnOfAll(String predicate) {
    LongSummaryStatistics lengths = new LongSummaryStatistics();
    try {
      ring.forEach(blob -> lengths.accept(blob.length()));
      if (lengths.getCount() > 0) {
        Terminal.note(
            "note: the content of %s (%s) %s"
                .formatted(
                    BackupSummary.count(lengths.getCount(), "blob"),
                    TextTable.size(lengths.getSum()),
                    predicate));
      }
    } catch (CommandFailure failure) {
      // A node without the feature has no such route, and no blobs.
      if (failure.exit() != Exit.NOT_FOUND) {
        Terminal.note("note: the content of blobs, if there are any, " + predicate);
      }
    }
  }
}
