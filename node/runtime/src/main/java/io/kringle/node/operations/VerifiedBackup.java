package io.kringle.node.operations;

import io.kringle.node.BackupVerifier;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.RestorePlan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A backup file that has been read once from start to end, and found complete and intact. */
public final class VerifiedBackup {
  private BackupVerifier verifier = new BackupVerifier();

  /** The finished sections, by their position in the file. */
  private final BitSet finished = new BitSet();

  private byte[] digest = new byte[0];
  private long size;

  /** The blobs with all their content, by their position in the file. */
  private final BitSet wholeBlobs = new BitSet();

  private final Set<String> lostBlobs = new LinkedHashSet<>();

  private long blobBytes;
  private boolean promisesBlobs;

  private VerifiedBackup() {}

  /**
   * Reads and checks a whole file.
   *
   * @param progress receives the number of bytes read
   * @throws OperationFailure if the file is truncated, altered or invalid
   */
  public static VerifiedBackup read(InputStream in, LongConsumer progress) throws IOException {
    VerifiedBackup backup = new VerifiedBackup();
    try {
      backup.check(new BackupFormat.FrameReader(in), progress);
    } catch (IllegalArgumentException fault) {
      throw new OperationFailure("the file is not a usable backup: " + fault.getMessage());
    }
    return backup;
  }

  private void check(BackupFormat.FrameReader reader, LongConsumer progress) throws IOException {
    int sections = 0;
    int blobs = 0;
    Set<String> contents = new HashSet<>();
    BackupFormat.Frame frame = reader.next();
    for (; frame.type() != BackupFormat.END; frame = reader.next()) {
      byte[] payload = frame.payload();
      if (frame.type() == BackupFormat.SECTION && payload.length == 2 * Id.BYTES) {
        verifier.startSection(new Arc(Id.fromBytes(payload, 0), Id.fromBytes(payload, Id.BYTES)));
        sections = Math.incrementExact(sections);
      } else if (frame.type() == BackupFormat.MISSING && payload.length == 2 * Id.BYTES) {
        verifier.skipSection(new Arc(Id.fromBytes(payload, 0), Id.fromBytes(payload, Id.BYTES)));
      } else if (frame.type() == BackupFormat.RESTART && payload.length == 0) {
        verifier = new BackupVerifier();
        finished.clear();
      } else if (frame.type() == BackupFormat.PAGE) {
        verifier.page(payload);
      } else if (frame.type() == BackupFormat.FINISHED) {
        verifier.finishSection();
        finished.set(sections);
      } else if (frame.type() == BackupFormat.WITH_BLOBS) {
        promisesBlobs = true;
      } else if (frame.type() == BackupFormat.LOST_BLOB && payload.length == BlobFrames.ID_BYTES) {
        lostBlobs.add(HexFormat.of().formatHex(payload));
      } else if (frame.type() == BackupFormat.BLOB) {
        promisesBlobs = true;
        long start = reader.size();
        BlobFrames.Header blob = BlobFrames.Header.decode(frame);
        blobs = Math.incrementExact(blobs);
        if (new BlobFrames.ContentStream(reader, blob, progress).finish()) {
          wholeBlobs.set(blobs);
          contents.add(blob.id());
        }
        blobBytes += reader.size() - start;
      } else {
        throw new IllegalArgumentException("it has an unknown frame");
      }
      progress.accept(reader.size());
    }
    verifier.finish();
    for (String id : verifier.blobs()) {
      if (promisesBlobs && !contents.contains(id) && !lostBlobs.contains(id)) {
        throw new IllegalArgumentException("it lists the blob " + id + " but lacks its content");
      }
    }
    digest = frame.payload();
    size = reader.size();
  }

  /** Receives a blob, whose content it need not read. */
  public interface BlobConsumer {
    void accept(BlobFrames.Header blob, InputStream content) throws IOException;
  }

  /**
   * Reads the file again, and passes on the pages of the finished sections.
   *
   * @throws OperationFailure if the file has changed since it was verified
   */
  public void forEachPage(InputStream in, LongConsumer progress, Consumer<byte[]> action)
      throws IOException {
    BackupFormat.FrameReader reader = new BackupFormat.FrameReader(in);
    long done = 0;
    BackupFormat.Frame frame = nextUnchanged(reader);
    for (int sections = 0; frame.type() != BackupFormat.END; frame = nextUnchanged(reader)) {
      sections += frame.type() == BackupFormat.SECTION ? 1 : 0;
      if (frame.type() == BackupFormat.PAGE && finished.get(sections)) {
        action.accept(frame.payload());
        done += frame.payload().length;
        progress.accept(done);
      }
    }
  }

  /** Like {@link #forEachPage}, for the whole blobs; {@code progress} counts all pages first. */
  public void forEachBlob(InputStream in, LongConsumer progress, BlobConsumer action)
      throws IOException {
    if (wholeBlobs.isEmpty()) {
      return;
    }
    BackupFormat.FrameReader reader = new BackupFormat.FrameReader(in);
    long done = size - blobBytes;
    BackupFormat.Frame frame = nextUnchanged(reader);
    try {
      for (int blobs = 0; frame.type() != BackupFormat.END; frame = nextUnchanged(reader)) {
        if (frame.type() == BackupFormat.BLOB && wholeBlobs.get(++blobs)) {
          BlobFrames.Header blob = BlobFrames.Header.decode(frame);
          long shift = done - reader.size();
          var content =
              new BlobFrames.ContentStream(reader, blob, at -> progress.accept(at + shift));
          action.accept(blob, content);
          content.finish();
          done = reader.size() + shift;
        }
      }
    } catch (IllegalArgumentException fault) {
      throw changed();
    }
  }

  private BackupFormat.Frame nextUnchanged(BackupFormat.FrameReader reader) throws IOException {
    try {
      BackupFormat.Frame frame = reader.next();
      if (frame.type() == BackupFormat.END && !Arrays.equals(frame.payload(), digest)) {
        throw changed();
      }
      return frame;
    } catch (IllegalArgumentException fault) {
      throw changed();
    }
  }

  private static OperationFailure changed() {
    return new OperationFailure("the file has changed since it was verified");
  }

  /** See {@link BackupVerifier#select}. */
  Optional<byte[]> select(byte[] page, String prefix, Arc range) {
    try {
      return verifier.select(page, prefix, range);
    } catch (IllegalArgumentException fault) {
      throw changed();
    }
  }

  /** See {@link BackupVerifier#plan}. */
  public RestorePlan plan(Instant now, int epochs) {
    try {
      return verifier.plan(ByteBuffer.wrap(digest).getLong() >>> Short.SIZE, now, epochs);
    } catch (IllegalArgumentException outOfRange) {
      throw new OperationFailure(String.valueOf(outOfRange.getMessage()));
    }
  }

  /** Returns a name of a blob that the backup names but does not describe. */
  public Optional<String> nameOfUndescribedBlob(String id) {
    return verifier.nameOfUndescribedBlob(id);
  }

  public BackupContents contents() {
    return new BackupContents(
        verifier.finish(),
        verifier.missing(),
        List.copyOf(lostBlobs),
        wholeBlobs.cardinality(),
        promisesBlobs ? 0 : verifier.blobs().size(),
        size);
  }
}
