package io.kringle.blobs.runtime.disk;

import io.kringle.KringleBlobs;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.io.FileFailures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Copies new content into a temporary file of the blob store, and computes its manifest. The piece
 * size depends on the total length, so the pieces are hashed after the copy.
 */
final class Ingest implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;

  private final Path file;
  private final DiskSpace space;
  private final DiskSpace.Reservation reservation;
  private final LongConsumer progress;
  private final CRC32C written = new CRC32C();
  private long length;

  /** The content, if the manifest can carry it. */
  private byte[] small = new byte[0];

  Ingest(BlobFile.Context context, LongConsumer progress) {
    this.file = context.directory().newFile(BlobDirectory.TEMPORARY);
    this.space = context.space();
    this.reservation = space.new Reservation();
    this.progress = progress;
  }

  void copy(Path source) {
    try {
      if (!Files.readAttributes(source, BasicFileAttributes.class).isRegularFile()) {
        throw new KringleException(Kind.INVALID, "cannot read " + source + ": not a regular file");
      }
      Map<String, Object> before = version(source);
      long size = Files.size(source);
      if (size > KringleBlobs.MAX_LENGTH) {
        throw tooLarge();
      }
      reservation.growTo(size);
      try (InputStream in = Files.newInputStream(source)) {
        boolean ended = append(in, size);
        if (!ended || length != size || !Files.exists(source) || !before.equals(version(source))) {
          throw new KringleException(
              Kind.CORRUPT, source + " changed while it was read: retry when it is complete");
        }
      }
    } catch (ClosedByInterruptException e) {
      throw FileIo.interrupted();
    } catch (IOException e) {
      throw new KringleException(
          Kind.INVALID, "cannot read " + source + ": " + FileFailures.explain(e), e);
    }
  }

  private static Map<String, Object> version(Path source) throws IOException {
    return Files.readAttributes(source, "size,lastModifiedTime,fileKey");
  }

  void copy(InputStream source, long maxLength) {
    try {
      if (!append(source, maxLength)) {
        throw tooLarge();
      }
    } catch (IOException e) {
      throw new KringleException(
          e.getCause() instanceof KringleException known ? known.kind() : Kind.INVALID,
          "the upload was aborted, and nothing was stored: " + FileFailures.explain(e),
          e);
    }
  }

  private static KringleException tooLarge() {
    return new KringleException(Kind.TOO_LARGE, "a blob has at most 64 GiB: split the content");
  }

  /** Returns false if the source has more than {@code maxLength} bytes. */
  private boolean append(InputStream source, long maxLength) throws IOException {
    // The first buffer is only as large as the content, so a small blob allocates little.
    byte[] buffer = read(() -> source.readNBytes(BUFFER_BYTES));
    int count;
    do {
      count = length == 0 ? buffer.length : read(() -> source.readNBytes(buffer, 0, BUFFER_BYTES));
      if (length + count > maxLength) {
        return false;
      }
      reservation.growTo(count);
      space.check(count);
      FileIo.write(file, length, ByteBuffer.wrap(buffer, 0, count));
      written.update(buffer, 0, count);
      if (length == 0 && count <= Manifest.MAX_INLINE_BYTES) {
        small = Arrays.copyOf(buffer, count);
      }
      reservation.written(count);
      length += count;
      if (length % FileIo.SYNC_BYTES < count) {
        FileIo.sync(file);
      }
      progress.accept(length);
    } while (count == BUFFER_BYTES);
    return true;
  }

  private interface Read<T> {
    T run() throws IOException;
  }

  /** The stream is the application's, so any exception means that the source has failed. */
  private static <T> T read(Read<T> read) throws IOException {
    try {
      return read.run();
    } catch (RuntimeException e) {
      throw new IOException(e);
    }
  }

  /** Returns the manifest, unless the file differs from what was written to it. */
  Manifest hash() {
    CRC32C found = new CRC32C();
    Manifest manifest = FileIo.manifestOf(file, (at, chunk) -> found.update(chunk));
    if (manifest.length() != length || found.getValue() != written.getValue()) {
      throw changed();
    }
    return manifest.canBeInline() ? manifest.withContent(small) : manifest;
  }

  KringleException changed() {
    return new KringleException(
        Kind.CORRUPT,
        "the temporary file %s was removed or changed, so nothing was stored: retry"
            .formatted(file));
  }

  Path file() {
    return file;
  }

  /** Deletes the file unless it has been renamed. */
  @Override
  public void close() {
    FileIo.delete(file);
    reservation.close();
  }
}
