package io.kringle.cli.backup;

import io.kringle.BlobOptions;
import io.kringle.blobs.content.BlobId;
import io.kringle.blobs.content.Manifest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.function.LongConsumer;

/**
 * Writes and reads a blob in a backup file: one frame that describes it, followed by frames with
 * its content. Invalid input causes an {@link IllegalArgumentException}.
 */
final class BlobFrames {
  private static final int HEADER_BYTES = BlobId.BYTES + Long.BYTES + Integer.BYTES;
  private static final int CHUNK_BYTES = 256 << 10;

  private BlobFrames() {}

  /** The description of a blob in a backup file. */
  record Header(BlobId id, long length, int copies) {
    Header {
      if (copies < 1 || copies > BlobOptions.MAX_COPIES) {
        throw new IllegalArgumentException("the blob " + id + " has " + copies + " copies");
      }
    }

    static Header decode(BackupFormat.Frame frame) {
      if (frame.type() != BackupFormat.BLOB || frame.payload().length != HEADER_BYTES) {
        throw new IllegalArgumentException("it has an unknown frame");
      }
      ByteBuffer fields = ByteBuffer.wrap(frame.payload());
      byte[] id = new byte[BlobId.BYTES];
      fields.get(id);
      return new Header(BlobId.fromBytes(id), fields.getLong(), fields.getInt());
    }

    byte[] encode() {
      return ByteBuffer.allocate(HEADER_BYTES)
          .put(id.toBytes())
          .putLong(length)
          .putInt(copies)
          .array();
    }
  }

  /** Receives the content of a blob, one chunk at a time. */
  interface ChunkConsumer {
    void accept(byte[] chunk) throws IOException;
  }

  /** Appends a blob to a file; {@code progress} receives the size of the file. */
  static void write(
      BackupFormat.FrameWriter file, Header blob, InputStream content, LongConsumer progress)
      throws IOException {
    file.write(BackupFormat.BLOB, blob.encode());
    verify(
        blob,
        content,
        chunk -> {
          file.write(BackupFormat.CONTENT, chunk);
          progress.accept(file.size());
        });
  }

  /** Reads the content of a blob to its end, and checks that it has the blob's id. */
  static void verify(Header blob, InputStream content, ChunkConsumer chunks) throws IOException {
    int pieceSize = Manifest.pieceSizeFor(blob.length());
    MessageDigest piece = Manifest.newDigest();
    ByteArrayOutputStream hashes = new ByteArrayOutputStream();
    for (long done = 0; done < blob.length(); ) {
      // Both sizes are powers of two, so no chunk spans two pieces.
      byte[] chunk =
          new byte[(int) Math.min(Math.min(CHUNK_BYTES, pieceSize), blob.length() - done)];
      if (content.readNBytes(chunk, 0, chunk.length) < chunk.length) {
        throw new IllegalArgumentException("the blob " + blob.id() + " is incomplete");
      }
      chunks.accept(chunk);
      piece.update(chunk);
      done += chunk.length;
      if (done % pieceSize == 0 || done == blob.length()) {
        hashes.writeBytes(piece.digest());
      }
    }
    if (!Manifest.of(blob.length(), hashes.toByteArray()).id().equals(blob.id())) {
      throw new IllegalArgumentException(
          "the content of the blob " + blob.id() + " has another id");
    }
  }

  /** Reads the content frames that follow a blob's header. Closing it leaves the file open. */
  static final class ContentStream extends InputStream {
    private final BackupFormat.FrameReader file;
    private final LongConsumer progress;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long unreadBytes;

    /** Creates a stream; {@code progress} receives the position in the file. */
    ContentStream(BackupFormat.FrameReader file, Header blob, LongConsumer progress) {
      this.file = file;
      this.progress = progress;
      unreadBytes = blob.length();
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      while (!chunk.hasRemaining()) {
        if (unreadBytes == 0) {
          return -1;
        }
        BackupFormat.Frame frame = file.next();
        if (frame.type() != BackupFormat.CONTENT || frame.payload().length > unreadBytes) {
          throw new IllegalArgumentException("the content of a blob has the wrong length");
        }
        chunk = ByteBuffer.wrap(frame.payload());
        unreadBytes -= chunk.remaining();
        progress.accept(file.size());
      }
      int count = Math.min(length, chunk.remaining());
      chunk.get(bytes, offset, count);
      return count;
    }
  }
}
