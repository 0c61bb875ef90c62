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
 */
public record Write(
    String key,
    WriteCondition condition,
    Optional<Bytes> value,
    Optional<Duration> timeToLive,
    @Added Optional<String> contentType) {

  /** Checks the content type. */
  public Write {
    MediaType.check(contentType);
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
}
