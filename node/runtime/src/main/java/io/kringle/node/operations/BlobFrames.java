package io.kringle.node.operations;

import io.kringle.BlobOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/**
 * Writes and reads a blob in a backup file: one frame that describes it, followed by frames with
 * its content. Invalid input causes an {@link IllegalArgumentException}.
 */
public final class BlobFrames {
  static final int ID_BYTES = 32;
  private static final int HEADER_BYTES = ID_BYTES + Long.BYTES + Integer.BYTES;
  private static final int CHUNK_BYTES = 256 << 10;

  private BlobFrames() {}

  /** The description of a blob in a backup file. */
  public record Header(String id, long length, int copies) {
    public Header {
      if (id.length() != 2 * ID_BYTES
          || length < 0
          || copies < 1
          || copies > BlobOptions.MAX_COPIES) {
        throw new IllegalArgumentException("the description of the blob " + id + " is invalid");
      }
    }

    static Header decode(BackupFormat.Frame frame) {
      if (frame.type() != BackupFormat.BLOB || frame.payload().length != HEADER_BYTES) {
        throw new IllegalArgumentException("it has an unknown frame");
      }
      ByteBuffer fields = ByteBuffer.wrap(frame.payload());
      byte[] id = new byte[ID_BYTES];
      fields.get(id);
      return new Header(HexFormat.of().formatHex(id), fields.getLong(), fields.getInt());
    }

    public byte[] encode() {
      return ByteBuffer.allocate(HEADER_BYTES)
          .put(HexFormat.of().parseHex(id))
          .putLong(length)
          .putInt(copies)
          .array();
    }
  }

  /** Appends a blob to a file; {@code progress} receives the size of the file. */
  public static void write(
      BackupFormat.FrameWriter file, Header blob, InputStream content, LongConsumer progress)
      throws IOException {
    file.write(BackupFormat.BLOB, blob.encode());
    for (long left = blob.length(); left > 0; left -= CHUNK_BYTES) {
      byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, left)];
      if (content.readNBytes(chunk, 0, chunk.length) < chunk.length) {
        throw new IllegalArgumentException("the blob " + blob.id() + " is incomplete");
      }
      file.write(BackupFormat.CONTENT, chunk);
      progress.accept(file.size());
    }
  }

  /** Reads the content frames that follow a blob's header. Closing it leaves the file open. */
  static final class ContentStream extends InputStream {
    private final BackupFormat.FrameReader file;
    private final LongConsumer progress;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long unreadBytes;
    private boolean isAbandoned;

    /** Creates a stream; {@code progress} receives the position in the file. */
    ContentStream(BackupFormat.FrameReader file, Header blob, LongConsumer progress) {
      this.file = file;
      this.progress = progress;
      unreadBytes = blob.length();
    }

    /** Skips the rest of the blob, and returns whether the file has all of its content. */
    boolean finish() throws IOException {
      transferTo(OutputStream.nullOutputStream());
      return !isAbandoned;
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
        if (frame.type() == BackupFormat.ABANDONED) {
          isAbandoned = true;
          unreadBytes = 0;
          return -1;
        }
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
