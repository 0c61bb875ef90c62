package io.kringle.replication;

import io.kringle.common.Failure;
import io.kringle.common.RequestKey;

/** The outcome of a committed write. */
public sealed interface WriteOutcome {

  /** The write took effect as {@code version}; {@code created} if there was no value before. */
  record Written(long version, boolean created) implements WriteOutcome {}

  /**
   * The precondition failed.
   *
   * @param version the record's version at that time; 0 if it was never written
   * @param present whether the record had a value
   */
  record Conflict(long version, boolean present) implements WriteOutcome {}

  /** An increment took effect as {@code version}, and the counter then had this value. */
  record Incremented(long version, long value) implements WriteOutcome {}

  /** An increment had no effect, because the value is not a 64-bit integer. */
  record NotANumber() implements WriteOutcome {}

  /** An increment had no effect, because the sum with the current {@code value} exceeds 64 bits. */
  record Overflow(long value) implements WriteOutcome {}

  /**
   * The write had no effect, because its token is older than the record's {@code fence}. {@link
   * Records} reports this outcome as the failure {@code FENCED}.
   */
  record Fenced(long fence) implements WriteOutcome {}

  /** A prepare had no effect, because another transaction has an intent or a turn at the key. */
  record Contended() implements WriteOutcome {}

  /**
   * A write had no effect, because the record would have {@code bytes} with its intent or its
   * attachment. Except for a prepare, {@link Records} reports this as the failure {@code
   * TOO_LARGE}.
   */
  record TooLarge(int bytes) implements WriteOutcome {}

  /**
   * A write had no effect, because its idempotency key belongs to another request; or a prepare,
   * because the record already has an outcome for its key. {@link Records} reports {@link
   * #FAILURE}.
   */
  record KeyUsed() implements WriteOutcome {
    public static final Failure FAILURE = Failure.of(Failure.Kind.INVALID, RequestKey.REUSED);
  }

  /** The outcome of {@link Edit.Settle}: whether the record had the intent, and it is committed. */
  record Settled(boolean isCommitted) implements WriteOutcome {}
}
