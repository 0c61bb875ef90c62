package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * A put or a delete in a {@link KringleStore#writeAll} batch, or in a {@link KringleStore#commit}.
 *
 * @param key the key
 * @param value the new value; empty to delete the current value
 * @param condition the precondition on the key; if it does not hold, nothing is written
 * @param timeToLive from 1 ms to 100 years; empty for no expiry
 * @param contentType 1 to 255 characters without control characters; empty for none
 */
public record StoreWrite(
    String key,
    Optional<byte[]> value,
    WriteCondition condition,
    Optional<Duration> timeToLive,
    Optional<String> contentType) {

  /** Returns a write that stores a value, replacing any current value. */
  public static StoreWrite put(String key, byte[] value) {
    return new StoreWrite(
        key, Optional.of(value), WriteCondition.NONE, Optional.empty(), Optional.empty());
  }

  /**
   * Returns a write that deletes the value of a key. {@link WriteResult#written} is false if the
   * key had no value.
   */
  public static StoreWrite delete(String key) {
    return new StoreWrite(
        key, Optional.empty(), WriteCondition.PRESENT, Optional.empty(), Optional.empty());
  }

  /** Returns a copy whose value expires after the given time, from 1 ms to 100 years. */
  public StoreWrite withTimeToLive(Duration time) {
    return new StoreWrite(key, value, condition, Optional.of(time), contentType);
  }

  /** Returns a copy with the given condition. */
  public StoreWrite when(WriteCondition other) {
    return new StoreWrite(key, value, other, timeToLive, contentType);
  }
}
