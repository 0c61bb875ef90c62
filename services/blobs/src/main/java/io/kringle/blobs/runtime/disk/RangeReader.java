package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.blobs.messages.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * Reads a range of a blob, and waits for pieces that have not arrived. Only {@link #close} is
 * thread-safe.
 *
 * <p>A piece is too large to buffer for every reader. The reader therefore notes a checksum of each
 * chunk while it verifies the piece, and hands out a chunk only if that checksum still matches.
 */
final class RangeReader extends InputStream {
  private static final int MAX_ATTEMPTS = 4;

  private final BlobFile.Hold hold;
  private final BlobFile file;
  private final long end;
  private final Duration stallTimeout;
  private final IntConsumer missingPiece;
  private final ByteBuffer chunk = ByteBuffer.allocate(FileIo.CHUNK_BYTES).limit(0);

  /** The checksums of the current piece's chunks, by position. */
  private final Map<Long, Long> checksums = new HashMap<>();

  private long position;

  RangeReader(
      BlobFile file, long start, long end, Duration stallTimeout, IntConsumer missingPiece) {
    this.hold = file.hold();
    this.file = file;
    this.position = start;
    this.end = end;
    this.stallTimeout = stallTimeout;
    this.missingPiece = missingPiece;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length == 0 || position == end) {
      return length == 0 ? 0 : -1;
    }
    if (!chunk.hasRemaining()) {
      try {
        fill();
      } catch (KringleException e) {
        chunk.limit(0);
        throw new IOException(e.getMessage(), e);
      }
    }
    int count = (int) Math.min(Math.min(length, chunk.remaining()), end - position);
    chunk.get(into, offset, count);
    position += count;
    return count;
  }

  private void fill() {
    Manifest manifest = file.manifest();
    int piece = (int) (position / manifest.pieceSize());
    int size = Math.min(FileIo.CHUNK_BYTES, manifest.pieceSize());
    long start = position - position % size;
    BitSet wanted = new BitSet();
    wanted.set(piece);
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (!file.has(piece)) {
        missingPiece.accept(piece);
      }
      hold.awaitAny(wanted, stallTimeout);
      if (!checksums.containsKey(start)) {
        checksums.clear();
        Map<Long, Long> unverified = new HashMap<>();
        if (!file.verify(piece, (at, bytes) -> unverified.put(at, checksum(bytes)))) {
          continue;
        }
        checksums.putAll(unverified);
      }
      if (readChunk(start, (int) Math.min(size, manifest.length() - start))) {
        chunk.position((int) (position - start));
        return;
      }
      checksums.clear();
    }
    throw TargetCopy.keepsRotting(file, piece);
  }

  private boolean readChunk(long start, int length) {
    try (FileChannel channel = FileChannel.open(file.data())) {
      FileIo.read(channel, start, chunk.clear().limit(length));
      return Objects.equals(checksums.get(start), checksum(chunk));
    } catch (IOException e) {
      // The next attempt verifies the piece, which tells damage from other failures.
      return false;
    }
  }

  private static long checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return crc.getValue();
  }

  @Override
  public void close() {
    hold.close();
  }
}
