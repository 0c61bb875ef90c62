package io.kringle.pubsub.protocol.support;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.node.spi.Envelope;
import io.kringle.pubsub.TopicOperations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A placeholder in a topic's log that refers to the chunks of a large message. It is appended after
 * all chunks are stored.
 *
 * @param size the size of the message in bytes
 * @param checksum the CRC-32C of the message, since a client chooses the number of its upload
 * @param upload identifies the chunks within the topic
 * @param items instead of an upload, the numbers of the chunks in the topic's {@link ChunkLedger}.
 *     They are stored negated; only a migration writes such a manifest
 */
public record ChunkManifest(int size, int checksum, long upload, List<Long> items) {
  /** The size of every chunk except the last. */
  public static final int CHUNK_BYTES = 512 << 10;

  /** The prefix of every manifest. A message that starts with it is always chunked. */
  private static final byte[] MAGIC = "\0kringle:pieces\0".getBytes(StandardCharsets.US_ASCII);

  private static final int HEAD_BYTES = MAGIC.length + 2 * Integer.BYTES;

  public ChunkManifest {
    items = List.copyOf(items);
  }

  public ChunkManifest(int size, int checksum, long upload) {
    this(size, checksum, upload, List.of());
  }

  public static boolean hasMagic(Bytes payload) {
    return payload.size() >= MAGIC.length
        && Arrays.equals(payload.array(), 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  public static boolean isManifest(Bytes payload) {
    return of(payload).isPresent();
  }

  /** Whether the payload is a manifest whose chunks lie in the {@link ChunkLedger}. */
  static boolean hasItems(Bytes payload) {
    return of(payload).filter(manifest -> !manifest.items.isEmpty()).isPresent();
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
    List<Long> numbers = items.isEmpty() ? List.of(upload) : items.stream().map(it -> -it).toList();
    ByteBuffer buffer = ByteBuffer.allocate(HEAD_BYTES + Long.BYTES * numbers.size());
    buffer.put(MAGIC).putInt(size).putInt(checksum);
    numbers.forEach(buffer::putLong);
    return Bytes.of(buffer.array());
  }

  public static ChunkManifest decode(Bytes payload) {
    return of(payload).orElseThrow();
  }

  /** Returns empty unless the payload is a valid manifest; any other item is a plain message. */
  private static Optional<ChunkManifest> of(Bytes payload) {
    if (payload.size() < HEAD_BYTES + Long.BYTES || !hasMagic(payload)) {
      return Optional.empty();
    }
    ByteBuffer buffer = ByteBuffer.wrap(payload.array());
    buffer.position(MAGIC.length);
    int size = buffer.getInt();
    int checksum = buffer.getInt();
    if (size < 0 || size > TopicOperations.MAX_MESSAGE_BYTES + Envelope.MAX_OVERHEAD) {
      return Optional.empty();
    }
    if (buffer.remaining() == Long.BYTES && buffer.getLong(HEAD_BYTES) >= 0) {
      return Optional.of(new ChunkManifest(size, checksum, buffer.getLong()));
    }
    if (buffer.remaining() != Long.BYTES * count(size)) {
      return Optional.empty();
    }
    List<Long> items = Stream.generate(() -> -buffer.getLong()).limit(count(size)).toList();
    return items.stream().allMatch(item -> item > 0 && item <= Ranges.MAX_NUMBER)
        ? Optional.of(new ChunkManifest(size, checksum, 0, items))
        : Optional.empty();
  }

  int chunkBytes(int number) {
    return Math.min(CHUNK_BYTES, size - number * CHUNK_BYTES);
  }
}
