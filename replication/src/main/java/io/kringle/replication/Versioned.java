package io.kringle.replication;

import io.kringle.common.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of reading a key: its value and its version.
 *
 * @param version 1, 2, 3, …; 0 if the record was never written
 * @param value empty if the record was never written, or is deleted
 * @param contentType the media type of the value, if given
 * @param timeToLive the time until the value expires, as of the read; empty if it does not
 * @param fence the newest fencing token that the record has seen; 0: none
 */
public record Versioned(
    long version,
    Optional<Bytes> value,
    Optional<String> contentType,
    Optional<Duration> timeToLive,
    long fence) {
  /** A record that was never written. */
  public static final Versioned NEVER = new Versioned(0, Optional.empty());

  /** Creates a result without a content type or expiry. */
  public Versioned(long version, Optional<Bytes> value) {
    this(version, value, Optional.empty(), Optional.empty(), 0);
  }
}
