package io.kringle.cli.backup;

import io.kringle.cli.support.CommandFailure;
import io.kringle.node.BackupVerifier;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.RestorePlan;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A backup file that has been read once from start to end, and found complete and intact. */
final class VerifiedBackup {
  private final BackupVerifier verifier = new BackupVerifier();

  /** The finished sections, by their position in the file. */
  private final BitSet finished = new BitSet();

  private byte[] digest = new byte[0];
  private long size;
  private long blobs;

  /** A hash of the file up to and including the first frame after the sections. */
  private byte[] sectionsFingerprint = new byte[0];

  private VerifiedBackup() {}

  /**
   * Reads and checks a whole file.
   *
   * @param progress receives the number of bytes read
   * @throws CommandFailure if the file is truncated, altered or invalid
   */
  static VerifiedBackup read(InputStream in, LongConsumer progress) throws IOException {
    VerifiedBackup backup = new VerifiedBackup();
    try {
      backup.check(new BackupFormat.FrameReader(in), progress);
    } catch (IllegalArgumentException fault) {
      throw CommandFailure.failed("the file is not a usable backup: " + fault.getMessage());
    }
    return backup;
  }

  private void check(BackupFormat.FrameReader reader, LongConsumer progress) throws IOException {
    int sections = 0;
    BackupFormat.Frame frame = reader.next();
    for (; isOfSection(frame); frame = reader.next()) {
      byte[] payload = frame.payload();
      if (frame.type() == BackupFormat.SECTION && payload.length == 2 * Id.BYTES) {
        verifier.startSection(new Arc(Id.fromBytes(payload, 0), Id.fromBytes(payload, Id.BYTES)));
        sections = Math.incrementExact(sections);
      } else if (frame.type() == BackupFormat.PAGE) {
        verifier.page(payload);
      } else if (frame.type() == BackupFormat.FINISHED) {
        verifier.finishSection();
        finished.set(sections);
      } else {
        throw new IllegalArgumentException("it has an unknown frame");
      }
      progress.accept(reader.size());
    }
    verifier.finish();
    sectionsFingerprint = reader.fingerprint();
    for (; frame.type() != BackupFormat.END; frame = reader.next()) {
      BlobFrames.Header blob = BlobFrames.Header.decode(frame);
      new BlobFrames.ContentStream(reader, blob, progress)
          .transferTo(OutputStream.nullOutputStream());
      blobs++;
    }
    digest = frame.payload();
    size = reader.size();
  }

  private static boolean isOfSection(BackupFormat.Frame frame) {
    return frame.type() != BackupFormat.BLOB && frame.type() != BackupFormat.END;
  }

  /** Starts to read the file again; {@code progress} receives the number of bytes read. */
  SecondPass reread(InputStream in, LongConsumer progress) throws IOException {
    return new SecondPass(new BackupFormat.FrameReader(in), progress);
  }

  /** Receives a blob, whose content it need not read. */
  interface BlobConsumer {
    void accept(BlobFrames.Header blob, InputStream content) throws IOException;
  }

  /**
   * Reads the pages of a verified file, and then its blobs. The methods throw a {@link
   * CommandFailure} if the file has changed since it was verified.
   */
  final class SecondPass {
    private final BackupFormat.FrameReader reader;
    private final LongConsumer progress;
    private BackupFormat.Frame frame;

    private SecondPass(BackupFormat.FrameReader reader, LongConsumer progress) throws IOException {
      this.reader = reader;
      this.progress = progress;
      frame = nextUnchanged(reader);
    }

    /** Passes on the pages of the finished sections. */
    void forEachPage(Consumer<byte[]> action) throws IOException {
      for (int sections = 0; isOfSection(frame); frame = nextUnchanged(reader)) {
        sections += frame.type() == BackupFormat.SECTION ? 1 : 0;
        if (frame.type() == BackupFormat.PAGE && finished.get(sections)) {
          action.accept(frame.payload());
        }
        progress.accept(reader.size());
      }
      if (!Arrays.equals(reader.fingerprint(), sectionsFingerprint)) {
        throw changed();
      }
    }

    /** Passes on the blobs, and skips the pages if they have not been read. */
    void forEachBlob(BlobConsumer action) throws IOException {
      if (blobs == 0) {
        return;
      }
      forEachPage(page -> {});
      try {
        for (; frame.type() != BackupFormat.END; frame = reader.next()) {
          BlobFrames.Header blob = BlobFrames.Header.decode(frame);
          InputStream content = new BlobFrames.ContentStream(reader, blob, progress);
          action.accept(blob, content);
          content.transferTo(OutputStream.nullOutputStream());
        }
      } catch (IllegalArgumentException fault) {
        throw changed();
      }
      if (!Arrays.equals(frame.payload(), digest)) {
        throw changed();
      }
    }
  }

  private static BackupFormat.Frame nextUnchanged(BackupFormat.FrameReader reader)
      throws IOException {
    try {
      return reader.next();
    } catch (IllegalArgumentException fault) {
      throw changed();
    }
  }

  private static CommandFailure changed() {
    return CommandFailure.failed("the file has changed since it was verified");
  }

  /** Returns the plan for restoring this file, which is the same in every run. */
  RestorePlan plan(int epochs) {
    try {
      return verifier.plan(ByteBuffer.wrap(digest).getLong() >>> Short.SIZE, epochs);
    } catch (IllegalArgumentException outOfRange) {
      throw CommandFailure.failed(String.valueOf(outOfRange.getMessage()));
    }
  }

  BackupSummary summary() {
    return BackupSummary.of(verifier.finish(), blobs, size);
  }
}
