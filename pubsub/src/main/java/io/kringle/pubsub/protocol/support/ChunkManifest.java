package io.kringle.pubsub.protocol.support;

import io.kringle.common.Bytes;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.TopicOperations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A placeholder in a topic's log that refers to the chunks of a large message. It is appended after
 * all chunks are stored.
 *
 * @param size the size of the message in bytes
 * @param checksum the CRC-32C of the message, since a client chooses the number of its upload
 * @param upload identifies the chunks within the topic
 */
public record ChunkManifest(int size, int checksum, long upload) {
  /** The size of every chunk except the last. */
  public static final int CHUNK_BYTES = 512 << 10;

  /** The prefix of every manifest. A message that starts with it is always chunked. */
  private static final byte[] MAGIC = "\0kringle:pieces\0".getBytes(StandardCharsets.US_ASCII);

  private static final int BYTES = MAGIC.length + 2 * Integer.BYTES + Long.BYTES;

  public static boolean hasMagic(Bytes payload) {
    return payload.size() >= MAGIC.length
        && Arrays.equals(payload.array(), 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  public static boolean isManifest(Bytes payload) {
    return of(payload).isPresent();
  }

  public static int count(int size) {
    return Math.max(1, (size + CHUNK_BYTES - 1) / CHUNK_BYTES);
  }

  public static Bytes chunk(Bytes message, int number) {
    int from = number * CHUNK_BYTES;
    int to = Math.min(message.size(), from + CHUNK_BYTES);
    return Bytes.of(Arrays.copyOfRange(message.array(), from, to));
  }

  static int checksumOf(Bytes message) {
    CRC32C checksum = new CRC32C();
    checksum.update(message.array());
    return (int) checksum.getValue();
  }

  public Bytes encode() {
    return Bytes.of(
        ByteBuffer.allocate(BYTES)
            .put(MAGIC)
            .putInt(size)
            .putInt(checksum)
            .putLong(upload)
            .array());
  }

  public static ChunkManifest decode(Bytes payload) {
    return of(payload).orElseThrow();
  }

  /** Returns empty unless the payload is a valid manifest; any other item is a plain message. */
  private static Optional<ChunkManifest> of(Bytes payload) {
    if (payload.size() != BYTES || !hasMagic(payload)) {
      return Optional.empty();
    }
    ByteBuffer buffer = ByteBuffer.wrap(payload.array());
    buffer.position(MAGIC.length);
    int size = buffer.getInt();
    return size < 0 || size > TopicOperations.MAX_MESSAGE_BYTES + Envelope.MAX_OVERHEAD
        ? Optional.empty()
        : Optional.of(new ChunkManifest(size, buffer.getInt(), buffer.getLong()));
  }

  int chunkBytes(int number) {
    return Math.min(CHUNK_BYTES, size - number * CHUNK_BYTES);
  }
}
