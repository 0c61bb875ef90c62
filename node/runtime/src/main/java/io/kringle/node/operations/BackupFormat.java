package io.kringle.node.operations;

import io.kringle.common.Sha256;
import io.kringle.node.config.Release;
import io.kringle.node.formats.PageUpgrade;
import io.kringle.spi.BackupService;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Writes and reads the frames of a backup file. After a header line, each frame has a type, a
 * length, a payload and a CRC-32C of these three. The last frame holds the SHA-256 of all earlier
 * bytes. docs/internals/backup.md describes the payloads.
 */
public final class BackupFormat {
  /** Starts a section, and discards an unfinished one; the payload is its range of ids. */
  public static final byte SECTION = 'S';

  /** Discards all earlier sections, because the backup has started again; blobs remain. */
  public static final byte RESTART = 'R';

  public static final byte PAGE = 'P';

  /** Stands for a whole section that a partial backup lacks; the payload is its range of ids. */
  public static final byte MISSING = 'M';

  /** Finishes a section. */
  public static final byte FINISHED = 'F';

  /** The first frame of a file that promises the content of every blob that it describes. */
  public static final byte WITH_BLOBS = 'W';

  /** Starts the content of a blob, before, within or after any section. */
  public static final byte BLOB = 'B';

  /** The next bytes of the latest blob. */
  public static final byte CONTENT = 'C';

  /** Ends the content of a blob early, and discards it. */
  public static final byte ABANDONED = 'A';

  /** Names a blob whose content a partial backup lacks; the payload is its id. */
  public static final byte LOST_BLOB = 'L';

  public static final byte END = 'E';

  private static final String TITLE = "kringle backup ";
  private static final Pattern HEADER = Pattern.compile(TITLE + "([0-9]{1,9})\n");
  private static final int MAX_HEADER_BYTES = 32;
  private static final int HEAD_BYTES = 1 + Integer.BYTES;

  private BackupFormat() {}

  /** A frame whose checksum is correct. */
  @SuppressWarnings("ArrayRecordComponent") // Justification: frames are never compared.
  public record Frame(byte type, byte[] payload) {}

  private static byte[] encode(byte type, byte[] payload) {
    ByteBuffer frame = ByteBuffer.allocate(HEAD_BYTES + payload.length + Integer.BYTES);
    frame.put(type).putInt(payload.length).put(payload);
    CRC32C checksum = new CRC32C();
    checksum.update(frame.array(), 0, frame.position());
    return frame.putInt((int) checksum.getValue()).array();
  }

  /** Writes frames to a stream. */
  public static final class FrameWriter {
    private final OutputStream out;
    private final MessageDigest digest = Sha256.newDigest();
    private long size;

    public FrameWriter(OutputStream out) {
      this.out = out;
    }

    public void write(byte type, byte[] payload) throws IOException {
      if (size == 0) {
        append((TITLE + Release.FORMAT + "\n").getBytes(StandardCharsets.US_ASCII));
      }
      append(encode(type, payload));
    }

    private void append(byte[] bytes) throws IOException {
      out.write(bytes);
      digest.update(bytes);
      size += bytes.length;
    }

    /** Writes the last frame, without which no reader accepts the file. */
    public void end() throws IOException {
      write(END, digest.digest());
      out.flush();
    }

    public long size() {
      return size;
    }
  }

  /** Reads frames from a stream, and converts their pages to the current format. */
  public static final class FrameReader {
    private final DataInputStream in;
    private final MessageDigest digest = Sha256.newDigest();
    private long size;
    private UnaryOperator<byte[]> upgrade = UnaryOperator.identity();

    public FrameReader(InputStream in) {
      this.in = new DataInputStream(in);
    }

    /**
     * Returns the next frame. An {@link #END} frame proves that the whole file is intact.
     *
     * @throws IllegalArgumentException if the file is truncated or altered, or has an unknown
     *     format
     */
    public Frame next() throws IOException {
      if (size == 0) {
        readHeader();
      }
      try {
        return frame();
      } catch (EOFException e) {
        throw new IllegalArgumentException("it is truncated", e);
      }
    }

    private void readHeader() throws IOException {
      StringBuilder line = new StringBuilder();
      int next = 0;
      while (next != '\n' && line.length() < MAX_HEADER_BYTES && (next = in.read()) >= 0) {
        line.append((char) next);
      }
      Matcher header = HEADER.matcher(line);
      if (!header.matches()) {
        boolean isBeginning =
            TITLE.startsWith(line.toString()) || HEADER.matcher(line + "\n").matches();
        throw new IllegalArgumentException(
            next < 0 && isBeginning ? "it is truncated" : "its header is not that of a backup");
      }
      upgrade = PageUpgrade.from(Integer.parseInt(header.group(1)));
      digest.update(line.toString().getBytes(StandardCharsets.US_ASCII));
      size = line.length();
    }

    private Frame frame() throws IOException {
      byte type = in.readByte();
      int length = in.readInt();
      require(length >= 0 && length <= BackupService.MAX_PAGE_BYTES);
      byte[] payload = new byte[length];
      in.readFully(payload);
      byte[] frame = encode(type, payload);
      require(in.readInt() == ByteBuffer.wrap(frame).getInt(HEAD_BYTES + length));
      require(type != END || (Arrays.equals(payload, digest.digest()) && in.read() < 0));
      digest.update(frame);
      size += frame.length;
      return new Frame(type, type == PAGE ? upgrade.apply(payload) : payload);
    }

    private void require(boolean isIntact) {
      if (!isIntact) {
        throw new IllegalArgumentException("it is altered: a checksum fails at byte " + size);
      }
    }

    public long size() {
      return size;
    }
  }
}
