package io.kringle.store.runtime;

import io.kringle.common.Ranges;
import io.kringle.replication.WatchPosition;
import io.kringle.replication.WatchTarget;
import io.kringle.ring.Id;
import io.kringle.store.GatewayStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The position of a watch as text, for a client to keep.
 *
 * @param ring a part of the ring's id, because the log indexes of another ring mean nothing here
 */
record ResumeToken(long ring, WatchPosition position) {
  static final ResumeToken START = new ResumeToken(0, WatchPosition.START);

  private static final int RANGE_BYTES = Id.BYTES + Long.BYTES;
  private static final int FRAME_BYTES = Long.BYTES + Integer.BYTES;

  /** Writes the ring, the ranges, and a checksum that also covers the watched keys. */
  String format(WatchTarget what) {
    if (position.isStart()) {
      return GatewayStore.START;
    }
    ByteBuffer bytes =
        ByteBuffer.allocate(FRAME_BYTES + RANGE_BYTES * position.indexes().size()).putLong(ring);
    position.indexes().forEach((from, index) -> bytes.put(from.toBytes()).putLong(index));
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(bytes.putInt(checksum(bytes.array(), what)).array());
  }

  /** Throws {@link IllegalArgumentException} unless the text is a position of these keys. */
  static ResumeToken parse(String text, WatchTarget what) {
    if (text.equals(GatewayStore.START)) {
      return START;
    }
    byte[] bytes = Base64.getUrlDecoder().decode(text);
    int count = (bytes.length - FRAME_BYTES) / RANGE_BYTES;
    require(count > 0 && count <= (what.isPrefix() ? WatchPosition.MAX_RANGES : 1));
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    NavigableMap<Id, Long> indexes = new TreeMap<>();
    for (int at = Long.BYTES; at < Long.BYTES + count * RANGE_BYTES; at += RANGE_BYTES) {
      indexes.put(Id.fromBytes(bytes, at), buffer.getLong(at + Id.BYTES));
    }
    require(
        buffer.getInt(bytes.length - Integer.BYTES) == checksum(bytes, what)
            && indexes.firstKey().equals(what.isPrefix() ? Id.ZERO : Id.ofKey(what.text()))
            && indexes.values().stream()
                .allMatch(index -> index > 0 && index <= Ranges.MAX_NUMBER));
    return new ResumeToken(buffer.getLong(0), new WatchPosition(indexes));
  }

  private static int checksum(byte[] bytes, WatchTarget what) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - Integer.BYTES);
    crc.update((what.isPrefix() + what.text()).getBytes(StandardCharsets.UTF_8));
    return (int) crc.getValue();
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("it is damaged, or belongs to a watch of other keys");
    }
  }
}
