package io.kringle.store.protocol;

import io.kringle.Names;
import io.kringle.Transaction;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.Effect;
import io.kringle.replication.Write;
import io.kringle.replication.messages.stored.FieldRanges;
import java.util.List;
import java.util.Optional;

/** Checks the keys and values of a transaction. Thread-safe. */
public final class TransactionLimits {
  public static final Failure NO_KEYS =
      invalid(
          "the transaction reads and writes no key; only calls on the transaction count, and no"
              + " query does");

  private TransactionLimits() {}

  /** Checks a key, with which the transaction has {@code count} distinct keys. */
  public static Optional<Failure> ofKey(String key, int count) {
    if (count > Transaction.MAX_KEYS) {
      String reason = "the transaction has more than %s keys, which is the maximum";
      return Optional.of(invalid(reason.formatted(Transaction.MAX_KEYS)));
    }
    if (key.startsWith(Names.INTERNAL)) {
      String reason = "the key %s is reserved; a transaction cannot use the keys below %s";
      return Optional.of(invalid(reason.formatted(Names.abbreviate(key), Names.INTERNAL)));
    }
    return FieldRanges.validateKey(key).map(TransactionLimits::invalid);
  }

  /** Checks the value and the time to live of a write. */
  public static Optional<Failure> ofWrite(Write write) {
    int size = write.value().map(Bytes::size).orElse(0);
    if (size > Transaction.MAX_VALUE_BYTES) {
      String reason = "the value for %s has %d bytes; the maximum in a transaction is %d";
      return Optional.of(
          Failure.of(
              Failure.Kind.TOO_LARGE,
              reason.formatted(Names.abbreviate(write.key()), size, Transaction.MAX_VALUE_BYTES)));
    }
    return FieldRanges.validateTtl(write.timeToLive()).map(TransactionLimits::invalid);
  }

  /** Checks the number and the size of the messages and tasks. */
  public static Optional<Failure> ofEffects(List<Effect> effects) {
    if (effects.size() > Transaction.MAX_EFFECTS) {
      String reason = "the transaction has more than %d messages and tasks, which is the maximum";
      return Optional.of(invalid(reason.formatted(Transaction.MAX_EFFECTS)));
    }
    long bytes = effects.stream().mapToLong(Effect::bytes).sum();
    String reason =
        "the messages and tasks of the transaction take %d bytes; the maximum is %d, so store large"
            + " content as a record, and send its key";
    return bytes <= Transaction.MAX_EFFECT_BYTES
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                Failure.Kind.TOO_LARGE, reason.formatted(bytes, Transaction.MAX_EFFECT_BYTES)));
  }

  /** Checks the total size of the values that a transaction has read and written. */
  public static Optional<Failure> ofBytes(long bytes) {
    String reason = "the values of the transaction exceed the maximum of %s bytes";
    return bytes <= Transaction.MAX_BYTES
        ? Optional.empty()
        : Optional.of(Failure.of(Failure.Kind.TOO_LARGE, reason.formatted(Transaction.MAX_BYTES)));
  }

  public static Failure invalid(String message) {
    return Failure.of(Failure.Kind.INVALID, message);
  }
}
