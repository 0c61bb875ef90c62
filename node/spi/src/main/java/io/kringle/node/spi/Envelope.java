package io.kringle.node.spi;

import io.kringle.Headers;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Puts headers in front of a payload, so that protocols store and forward both as one value. The
 * layout is a magic number, the two lengths, the headers, an annotation of the feature, and the
 * payload. A payload without headers stays as it is, unless it begins with the magic number.
 *
 * <p>Any bytes can be opened: without a valid layout they are a plain payload, and invalid headers
 * are dropped. Thread-safe.
 */
// Justification: the array is passed on once, and these records are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record Envelope(Headers headers, Bytes annotation, byte[] payload) {
  /** The maximum number of bytes that an envelope adds to its payload. */
  public static final int MAX_OVERHEAD = 8 << 10;

  /** Its first byte occurs in no UTF-8 text. */
  private static final byte[] MAGIC = {(byte) 0xFF, 'K', 'r', (byte) 0xFE};

  private static final int PREFIX_BYTES = MAGIC.length + 2 * Short.BYTES;

  private static final byte[] ORDERING_KEY =
      (Headers.ORDERING_KEY + "=").getBytes(StandardCharsets.US_ASCII);

  /** Smaller envelopes are opened for each receiver. */
  private static final int MIN_SHARED_BYTES = 1_024;

  /** By the identity of the stored array, since a message may go to a thousand subscribers. */
  // Justification: the keys are meant to be compared by identity.
  @SuppressWarnings("UndefinedEquals")
  private static final Map<byte[], WeakReference<byte[]>> PAYLOADS =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** Returns the stored form of a payload, which it does not copy if there are no headers. */
  public static Bytes seal(Headers headers, Bytes payload) {
    return headers.isEmpty() && !hasMagic(payload.array())
        ? payload
        : new Envelope(headers, Bytes.EMPTY, payload.array()).seal();
  }

  /** Returns a stored value with another annotation, which may be empty. */
  public static Bytes annotate(Bytes stored, Bytes annotation) {
    Envelope opened = open(stored);
    return annotation.size() == 0
        ? seal(opened.headers, Bytes.of(opened.payload))
        : new Envelope(opened.headers, annotation, opened.payload).seal();
  }

  private Bytes seal() {
    Bytes lines = Bytes.utf8(headers.format());
    int overhead = PREFIX_BYTES + lines.size() + annotation.size();
    Ranges.atMost("the size of an envelope", MAX_OVERHEAD, overhead);
    return Bytes.of(
        ByteBuffer.allocate(overhead + payload.length)
            .put(MAGIC)
            .putShort((short) lines.size())
            .putShort((short) annotation.size())
            .put(lines.array())
            .put(annotation.array())
            .put(payload)
            .array());
  }

  /** Reads a stored value. The payload may be shared, and must not be modified. */
  public static Envelope open(Bytes stored) {
    byte[] bytes = stored.array();
    int overhead = overhead(bytes);
    if (overhead == 0) {
      return new Envelope(Headers.NONE, Bytes.EMPTY, bytes);
    }
    Bytes annotation =
        Bytes.of(Arrays.copyOfRange(bytes, PREFIX_BYTES + length(bytes, 0), overhead));
    return new Envelope(headers(stored), annotation, payload(bytes, overhead));
  }

  /** Reads only the headers of a stored value. */
  public static Headers headers(Bytes stored) {
    byte[] bytes = stored.array();
    if (overhead(bytes) == 0) {
      return Headers.NONE;
    }
    int end = PREFIX_BYTES + length(bytes, 0);
    try {
      return Headers.parse(Bytes.of(Arrays.copyOfRange(bytes, PREFIX_BYTES, end)).toUtf8());
    } catch (IllegalArgumentException invalid) {
      return Headers.NONE;
    }
  }

  /**
   * Returns the ordering key of a stored value, or "". It neither parses nor checks the headers.
   */
  public static String orderingKey(Bytes stored) {
    byte[] bytes = stored.array();
    int end = overhead(bytes) == 0 ? 0 : PREFIX_BYTES + length(bytes, 0);
    for (int line = PREFIX_BYTES, next; line < end; line = next + 1) {
      next = line;
      while (next < end && bytes[next] != '\n') {
        next++;
      }
      int value = line + ORDERING_KEY.length;
      if (value <= next
          && Arrays.equals(bytes, line, value, ORDERING_KEY, 0, ORDERING_KEY.length)) {
        return new String(bytes, value, next - value, StandardCharsets.UTF_8);
      }
    }
    return "";
  }

  /** Returns a stored value with its headers alone. */
  public static Bytes withoutPayload(Bytes stored) {
    return Bytes.of(Arrays.copyOf(stored.array(), overhead(stored.array())));
  }

  /** Returns the size of the payload of a stored value, to which the limits of the API apply. */
  public static int payloadSize(Bytes stored) {
    return stored.size() - overhead(stored.array());
  }

  private static byte[] payload(byte[] stored, int overhead) {
    if (stored.length < MIN_SHARED_BYTES) {
      return Arrays.copyOfRange(stored, overhead, stored.length);
    }
    WeakReference<byte[]> known = PAYLOADS.get(stored);
    byte[] payload = known == null ? null : known.get();
    if (payload == null) {
      payload = Arrays.copyOfRange(stored, overhead, stored.length);
      PAYLOADS.put(stored, new WeakReference<>(payload));
    }
    return payload;
  }

  /** Returns 0 for a plain payload. */
  private static int overhead(byte[] stored) {
    if (stored.length < PREFIX_BYTES || !hasMagic(stored)) {
      return 0;
    }
    int overhead = PREFIX_BYTES + length(stored, 0) + length(stored, 1);
    return overhead <= Math.min(MAX_OVERHEAD, stored.length) ? overhead : 0;
  }

  private static int length(byte[] stored, int index) {
    return Short.toUnsignedInt(
        ByteBuffer.wrap(stored).getShort(MAGIC.length + index * Short.BYTES));
  }

  private static boolean hasMagic(byte[] bytes) {
    return bytes.length >= MAGIC.length
        && bytes[0] == MAGIC[0]
        && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }
}
