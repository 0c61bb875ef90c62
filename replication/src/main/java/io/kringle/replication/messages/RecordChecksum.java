package io.kringle.replication.messages;

import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A record as it lies in storage and travels: four bytes of CRC-32C (RFC 3720, appendix B.4), then
 * the record. What a disk has changed is noticed when it is read.
 */
public final class RecordChecksum {
  private RecordChecksum() {}

  /** The record, sealed. */
  public static Bytes close(Codec codec, Stored state) {
    byte[] bytes = codec.encode(Integer.BYTES, state);
    ByteBuffer.wrap(bytes).putInt(checksum(bytes));
    return Bytes.of(bytes);
  }

  /** The record; empty if it is not what was written. */
  public static Optional<Stored> open(Codec codec, Bytes sealed) {
    if (!isIntact(sealed)) {
      return Optional.empty();
    }
    try {
      return codec.decode(sealed.array(), Integer.BYTES) instanceof Stored state
          ? Optional.of(state)
          : Optional.empty();
    } catch (MalformedMessageException malformed) {
      return Optional.empty();
    }
  }

  public static boolean isIntact(Bytes sealed) {
    byte[] bytes = sealed.array();
    return bytes.length >= Integer.BYTES && ByteBuffer.wrap(bytes).getInt() == checksum(bytes);
  }

  /** Of all that follows the place of the checksum. */
  private static int checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
    return (int) checksum.getValue();
  }
}
