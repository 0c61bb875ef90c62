package io.kringle.replication;

import io.kringle.WriteCondition;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.Optional;

/**
 * A request to change one record of the key-value store.
 *
 * @param key 1 to 1 024 bytes of UTF-8
 * @param condition the precondition of the write
 * @param value the new value; empty deletes, which leaves a tombstone with its own version
 * @param timeToLive positive, with millisecond precision; empty: the value never expires
 * @param contentType the optional {@link MediaType} of the value
 * @param edit empty: the write replaces the whole record
 */
public record Write(
    String key,
    WriteCondition condition,
    Optional<Bytes> value,
    Optional<Duration> timeToLive,
    @Added Optional<String> contentType,
    @Added Optional<Edit> edit) {

  /** Checks the content type. */
  public Write {
    MediaType.check(contentType);
  }

  /** Creates a write that replaces the whole record. */
  public Write(
      String key,
      WriteCondition condition,
      Optional<Bytes> value,
      Optional<Duration> timeToLive,
      Optional<String> contentType) {
    this(key, condition, value, timeToLive, contentType, Optional.empty());
  }

  /** Creates a write without a content type. */
  public Write(
      String key, WriteCondition condition, Optional<Bytes> value, Optional<Duration> timeToLive) {
    this(key, condition, value, timeToLive, Optional.empty());
  }

  /** Creates a write without a content type or time to live. */
  public Write(String key, WriteCondition condition, Optional<Bytes> value) {
    this(key, condition, value, Optional.empty());
  }

  /** Returns a write that adds to a counter. */
  public static Write increment(String key, long delta) {
    Optional<Edit> edit = Optional.of(new Edit.Increment(delta));
    return new Write(
        key, WriteCondition.NONE, Optional.empty(), Optional.empty(), Optional.empty(), edit);
  }

  /** Returns a write that sets the expiry of the current value, or removes it. */
  public static Write expiry(String key, WriteCondition condition, Optional<Duration> timeToLive) {
    Optional<Edit> edit = Optional.of(new Edit.ExpiryOnly());
    return new Write(key, condition, Optional.empty(), timeToLive, Optional.empty(), edit);
  }

  /** Returns whether the write has an edit of the given type. */
  public boolean is(Class<? extends Edit> type) {
    return edit.isPresent() && type.isInstance(edit.get());
  }

  /** Returns whether an outcome is of a kind that this write can have. */
  public boolean canYield(WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Conflict
        || is(Edit.Increment.class) != (outcome instanceof WriteOutcome.Written);
  }
}
