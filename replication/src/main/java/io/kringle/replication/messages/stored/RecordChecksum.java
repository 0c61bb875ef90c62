package io.kringle.replication.messages.stored;

import io.kringle.common.BigEndian;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Protects a key-value record with a checksum, for storage and transfer. The encoding is four bytes
 * of CRC-32C (RFC 3720, appendix B.4), a byte that marks a {@link LargeRecord}, then the record.
 * Reading detects corruption.
 */
public final class RecordChecksum {
  private static final int HEADER_BYTES = Integer.BYTES + 1;

  private RecordChecksum() {}

  /** Encodes a record with its checksum. */
  public static Bytes close(Codec codec, Stored state) {
    byte[] bytes = codec.encode(HEADER_BYTES, state);
    bytes[Integer.BYTES] = (byte) (state instanceof LargeRecord ? 1 : 0);
    BigEndian.putInt(bytes, 0, checksum(bytes));
    return Bytes.of(bytes);
  }

  /** Decodes a record; empty if it is corrupt. */
  public static Optional<Stored> open(Codec codec, Bytes sealed) {
    if (!isIntact(sealed)) {
      return Optional.empty();
    }
    try {
      return codec.decode(sealed.array(), HEADER_BYTES) instanceof Stored state
          ? Optional.of(state)
          : Optional.empty();
    } catch (MalformedMessageException malformed) {
      return Optional.empty();
    }
  }

  /** Whether a row refers to further rows, without decoding it. */
  public static boolean isLarge(Bytes sealed) {
    return sealed.size() > HEADER_BYTES && sealed.array()[Integer.BYTES] != 0;
  }

  public static boolean isIntact(Bytes sealed) {
    byte[] bytes = sealed.array();
    return bytes.length >= HEADER_BYTES && BigEndian.getInt(bytes, 0) == checksum(bytes);
  }

  /** Returns the id of the first row whose checksum is wrong. */
  public static Optional<Id> firstCorrupt(List<StoredRecord> rows) {
    return rows.stream().filter(row -> !isIntact(row.record())).findFirst().map(StoredRecord::id);
  }

  /** Covers all bytes after the checksum field. */
  private static int checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
    return (int) checksum.getValue();
  }
}
