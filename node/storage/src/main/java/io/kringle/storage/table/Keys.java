package io.kringle.storage.table;

import io.kringle.common.BigEndian;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Encodes storage keys as byte arrays that sort in key order. The order is that of unsigned bytes:
 * numbers are big-endian, and a record key is its id followed by its key in UTF-8. An ascending
 * scan therefore runs clockwise from the lowest id. This format is persisted.
 */
public final class Keys {
  /** Length of a log entry's key: its arc's number and its index. */
  public static final int LOG_BYTES = 2 * Long.BYTES;

  /** The order of all tables. */
  public static final Comparator<Bytes> ORDER =
      (a, b) -> Arrays.compareUnsigned(a.array(), b.array());

  private static final Bytes FIRST_RECORD = Bytes.of(Id.ZERO.toBytes());

  /** The upper bound of all records. */
  private static final Bytes RECORDS_END = afterPrefix(Id.MAX.toBytes());

  private static final char MAX_ASCII = 0x7f;

  private Keys() {}

  public static Bytes meta(long arc) {
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(arc).array());
  }

  public static long arcOf(Bytes key) {
    return BigEndian.getLong(key.array(), 0);
  }

  public static Span metas() {
    return new Span(meta(0), justAfter(meta(-1)));
  }

  public static Bytes log(long arc, long index) {
    byte[] key = new byte[LOG_BYTES];
    BigEndian.putLong(key, 0, arc);
    BigEndian.putLong(key, Long.BYTES, index);
    return Bytes.of(key);
  }

  public static long indexOf(Bytes logKey) {
    return BigEndian.getLong(logKey.array(), Long.BYTES);
  }

  /** Log entries from {@code first} to {@code last} inclusive. */
  public static Span logs(long arc, long first, long last) {
    return new Span(log(arc, first), justAfter(log(arc, last)));
  }

  public static Bytes record(Id id, String key) {
    byte[] position = new byte[Id.BYTES + key.length()];
    id.writeTo(position, 0);
    for (int i = 0; i < key.length(); i++) {
      if (key.charAt(i) > MAX_ASCII) {
        byte[] utf8 = key.getBytes(StandardCharsets.UTF_8);
        position = Arrays.copyOf(position, Id.BYTES + utf8.length);
        System.arraycopy(utf8, 0, position, Id.BYTES, utf8.length);
        break;
      }
      position[Id.BYTES + i] = (byte) key.charAt(i);
    }
    return Bytes.of(position);
  }

  public static RecordKey recordKey(Bytes position) {
    byte[] bytes = position.array();
    String key = new String(bytes, Id.BYTES, bytes.length - Id.BYTES, StandardCharsets.UTF_8);
    return new RecordKey(Id.fromBytes(bytes, 0), key);
  }

  /** Returns the spans of an arc in clockwise order: two if the arc wraps around. */
  public static List<Span> records(Arc arc) {
    Bytes from = Bytes.of(arc.from().toBytes());
    Bytes to = Bytes.of(arc.to().toBytes());
    return ORDER.compare(from, to) < 0
        ? List.of(new Span(from, to))
        : List.of(new Span(from, RECORDS_END), new Span(FIRST_RECORD, to));
  }

  /** Returns the row of a key in the key index. */
  public static Bytes indexed(String key) {
    return Bytes.utf8(key);
  }

  /** Returns the value of a row of the key index. Most keys do not expire, and need none. */
  static Bytes expiry(long expires) {
    return expires == 0
        ? Bytes.EMPTY
        : Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(expires).array());
  }

  static long expiryOf(Bytes value) {
    return value.size() == 0 ? 0 : BigEndian.getLong(value.array(), 0);
  }

  /** Returns the rows of the key index that have a prefix, from a key on. */
  public static Span indexed(String prefix, String from) {
    Bytes first = indexed(prefix);
    Bytes start = indexed(from);
    return new Span(ORDER.compare(first, start) < 0 ? start : first, afterPrefix(first.array()));
  }

  /** The lowest key above {@code key}. */
  public static Bytes justAfter(Bytes key) {
    return Bytes.of(Arrays.copyOf(key.array(), key.size() + 1));
  }

  /** Appends a byte that never occurs in UTF-8. */
  private static Bytes afterPrefix(byte[] prefix) {
    byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
    end[prefix.length] = (byte) 0xff;
    return Bytes.of(end);
  }
}
