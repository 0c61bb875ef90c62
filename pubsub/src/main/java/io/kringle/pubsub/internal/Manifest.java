package io.kringle.pubsub.internal;

import io.kringle.pubsub.TopicOperations;
import io.kringle.ring.Bytes;
import io.kringle.ring.Ranges;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What stands in a topic's ledger for a message that is too large for one item: where its pieces
 * lie. It is appended when all of them are there.
 *
 * @param size bytes of the message
 * @param chunks the numbers of its pieces in the ledger of pieces, in order
 */
public record Manifest(int size, List<Long> chunks) {
  /** Bytes of a piece, but for the last. */
  public static final int CHUNK_BYTES = 512 << 10;

  /** With this each begins, and no message that is whole: one that would, travels in pieces. */
  private static final byte[] MAGIC = "\0kringle:pieces\0".getBytes(StandardCharsets.US_ASCII);

  /** Copies the list. */
  public Manifest {
    chunks = List.copyOf(chunks);
  }

  /** Whether it begins as a manifest does, so that it is not to be published whole. */
  public static boolean hasMagic(Bytes payload) {
    return payload.size() >= MAGIC.length
        && Arrays.equals(payload.array(), 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /** Whether what an item of a topic has is a manifest. */
  public static boolean isManifest(Bytes payload) {
    return of(payload).isPresent();
  }

  /** How many pieces a message of that size has. */
  public static int count(int size) {
    return Math.max(1, (size + CHUNK_BYTES - 1) / CHUNK_BYTES);
  }

  /** One piece of a message, counted from 0. */
  public static Bytes chunk(Bytes message, int number) {
    int from = number * CHUNK_BYTES;
    int to = Math.min(message.size(), from + CHUNK_BYTES);
    return Bytes.of(Arrays.copyOfRange(message.array(), from, to));
  }

  public Bytes encode() {
    ByteBuffer buffer =
        ByteBuffer.allocate(MAGIC.length + Integer.BYTES + Long.BYTES * chunks.size());
    buffer.put(MAGIC).putInt(size);
    chunks.forEach(buffer::putLong);
    return Bytes.of(buffer.array());
  }

  /** Reads what {@link #encode} wrote; only of what {@linkplain #isManifest is one}. */
  public static Manifest decode(Bytes payload) {
    return of(payload).orElseThrow();
  }

  /** Empty if it is no manifest of a message that can be: such an item is a message of its own. */
  private static Optional<Manifest> of(Bytes payload) {
    int chunkBytes = payload.size() - MAGIC.length - Integer.BYTES;
    if (!hasMagic(payload) || chunkBytes < 0) {
      return Optional.empty();
    }
    ByteBuffer buffer = ByteBuffer.wrap(payload.array());
    buffer.position(MAGIC.length);
    int size = buffer.getInt();
    if (size < 0
        || size > TopicOperations.MAX_MESSAGE_BYTES
        || chunkBytes != count(size) * Long.BYTES) {
      return Optional.empty();
    }
    List<Long> chunks = new ArrayList<>();
    while (buffer.hasRemaining()) {
      chunks.add(buffer.getLong());
    }
    boolean areNumbers = chunks.stream().allMatch(each -> each > 0 && each <= Ranges.MAX_NUMBER);
    return areNumbers ? Optional.of(new Manifest(size, chunks)) : Optional.empty();
  }

  /** How many bytes the piece of this number has, counted from 0. */
  int chunkBytes(int number) {
    return Math.min(CHUNK_BYTES, size - number * CHUNK_BYTES);
  }
}
