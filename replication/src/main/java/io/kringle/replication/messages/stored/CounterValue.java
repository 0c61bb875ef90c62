package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.replication.WriteOutcome;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Increments a counter that is stored as the value of a key. A counter is decimal ASCII, so it
 * reads as text and as JSON.
 */
final class CounterValue {
  private static final int MAX_LENGTH = Long.toString(Long.MIN_VALUE).length();

  private CounterValue() {}

  /** Returns the outcome of an increment that would create {@code version}. */
  static WriteOutcome add(Optional<Bytes> stored, long delta, long version) {
    if (stored.isPresent() && stored.get().size() > MAX_LENGTH) {
      return new WriteOutcome.NotANumber();
    }
    long current = 0;
    try {
      if (stored.isPresent()) {
        // As ASCII, because parseLong also accepts the digits of other scripts.
        current = Long.parseLong(new String(stored.get().array(), StandardCharsets.US_ASCII));
      }
      return new WriteOutcome.Incremented(version, Math.addExact(current, delta));
    } catch (NumberFormatException malformed) {
      return new WriteOutcome.NotANumber();
    } catch (ArithmeticException overflow) {
      return new WriteOutcome.Overflow(current);
    }
  }

  static Bytes encode(long value) {
    return Bytes.utf8(Long.toString(value));
  }
}
