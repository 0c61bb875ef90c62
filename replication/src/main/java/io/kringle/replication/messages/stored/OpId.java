package io.kringle.replication.messages.stored;

import io.kringle.ring.Id;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Identifies a write across its retries.
 *
 * @param session drawn at random at each start; the incarnation would not do, as the counter
 *     restarts with the process, not with the disk
 * @param counter the number of the operation within the session
 */
public record OpId(long session, long counter) {

  /** Derives the id from an idempotency key, so that all nodes get the same one. */
  public static OpId named(Id ledger, String key) {
    byte[] name = key.getBytes(StandardCharsets.UTF_8);
    Id hash =
        Id.hash(
            ByteBuffer.allocate(Id.BYTES + name.length).put(ledger.toBytes()).put(name).array());
    return new OpId(hash.high(), hash.middle() | Long.MIN_VALUE);
  }

  /** Whether the id is {@link #named}. No session counts that far. */
  public boolean isNamed() {
    return counter < 0;
  }

  /** Handwritten, as the generated method takes four times as long, and runs for each entry. */
  @Override
  public boolean equals(Object other) {
    return other instanceof OpId op && op.session == session && op.counter == counter;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(session) ^ Long.hashCode(counter);
  }
}
