package io.kringle.node.spi;

import io.kringle.DurationText;
import io.kringle.common.Bytes;
import java.time.Duration;
import java.util.Objects;

/**
 * Validates arguments of the Java API on the caller's thread. Inside the node, an invalid argument
 * would look like a violated invariant.
 */
public final class Arguments {
  /** Keeps deadlines, which are in nanoseconds, far from overflow. */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(3_650);

  private Arguments() {}

  public static String key(String key) {
    return Objects.requireNonNull(key, "the key is null");
  }

  public static String topic(String topic) {
    return Objects.requireNonNull(topic, "the topic is null");
  }

  /** Copies an array of the application, which may change it while the call still waits. */
  public static Bytes copy(byte[] bytes) {
    return Bytes.of(Objects.requireNonNull(bytes, "the value is null").clone());
  }

  public static Duration timeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException(
          "timeout must be positive, was " + DurationText.of(timeout));
    }
    if (timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout must be at most 10 years, was " + DurationText.of(timeout));
    }
    return timeout;
  }

  /** Validates the delay of a timer. */
  public static Duration delay(Duration delay) {
    if (delay.isNegative() || delay.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "delay must be between zero and 10 years, was " + DurationText.of(delay));
    }
    return delay;
  }
}
