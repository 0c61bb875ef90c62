package io.kringle.bucket4j;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored form of a token bucket: a format number, a count, that many ids of recent writes, and
 * the state.
 *
 * @param receipts the latest write of each of the latest writers, newest first
 * @param state the bucket in Bucket4j's own encoding; empty if the record has no value
 */
record StoredBucket(List<Receipt> receipts, Optional<byte[]> state) {
  static final StoredBucket ABSENT = new StoredBucket(List.of(), Optional.empty());
  static final int MAX_RECEIPTS = 32;

  private static final int FORMAT = 0xB0C4E701;
  private static final int HEADER_BYTES = Integer.BYTES + 1;
  private static final int RECEIPT_BYTES = 2 * Long.BYTES;

  /** Identifies a write. */
  record Receipt(long writer, long number) {}

  static StoredBucket decode(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    int count = value.length > HEADER_BYTES && in.getInt() == FORMAT ? in.get() : -1;
    if (count < 0 || count > MAX_RECEIPTS || in.remaining() <= count * RECEIPT_BYTES) {
      throw new IllegalArgumentException(
          "the record is not a bucket; delete it, or give the buckets a name of their own");
    }
    List<Receipt> receipts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      receipts.add(new Receipt(in.getLong(), in.getLong()));
    }
    return new StoredBucket(
        receipts, Optional.of(Arrays.copyOfRange(value, in.position(), value.length)));
  }

  /** Returns the value that replaces this one. */
  byte[] encodeNext(byte[] newState, Receipt receipt) {
    List<Receipt> kept =
        Stream.concat(
                Stream.of(receipt),
                receipts.stream().filter(each -> each.writer() != receipt.writer()))
            .limit(MAX_RECEIPTS)
            .toList();
    ByteBuffer out =
        ByteBuffer.allocate(HEADER_BYTES + kept.size() * RECEIPT_BYTES + newState.length);
    out.putInt(FORMAT).put((byte) kept.size());
    kept.forEach(each -> out.putLong(each.writer()).putLong(each.number()));
    return out.put(newState).array();
  }

  /**
   * Returns whether the receipt of a write that found these receipts may have been dropped. The
   * oldest is dropped first, so it has not while one of them remains.
   */
  boolean mayHaveForgottenWriteAfter(List<Receipt> found) {
    return receipts.size() == MAX_RECEIPTS && Collections.disjoint(receipts, found);
  }
}
