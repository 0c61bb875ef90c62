package io.kringle.node;

import io.kringle.ring.TimeOfDay;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The system clock without its passing jumps. It follows a jump against the monotonic clock once
 * the jump has lasted for {@link #DELAY}, and the correction of such a jump at once. So a wrong
 * time that reaches all machines for a moment does not start or expire anything.
 *
 * <p>Until it is {@linkplain #trust trusted}, it follows every jump at once. The time at the start
 * is no better than a later one, and a wrong one can make the node refuse the certificates of the
 * very peers that would correct it.
 */
final class SteadyClock {
  /** Long against a wrong response of a time server, and short enough to wait for a right one. */
  static final Duration DELAY = Duration.ofMinutes(5);

  private final TimeOfDay time;

  /** The distance from the monotonic clock, in milliseconds. */
  private long offset;

  /** The last monotonic time at which the system clock had that distance. */
  private long confirmedAtMillis;

  /** The distance before the latest jump that was followed, unless that jump was undone. */
  private OptionalLong earlierOffset = OptionalLong.empty();

  private boolean isTrusted;

  SteadyClock(TimeOfDay time) {
    this.time = time;
    confirmedAtMillis = time.monotonicMillis();
    offset = time.systemMillis() - confirmedAtMillis;
  }

  /** Compares the two clocks. Must be called about once a second, so that a drift is no jump. */
  void tick() {
    long now = time.monotonicMillis();
    long system = time.systemMillis() - now;
    if (!agree(system, offset)) {
      boolean isUndone = earlierOffset.isPresent() && agree(system, earlierOffset.getAsLong());
      if (isTrusted && !isUndone && now - confirmedAtMillis < DELAY.toMillis()) {
        return;
      }
      earlierOffset = isUndone ? OptionalLong.empty() : OptionalLong.of(offset);
    }
    offset = system;
    confirmedAtMillis = now;
  }

  /** Delays the jumps from now on. */
  void trust() {
    isTrusted = true;
  }

  boolean isTrusted() {
    return isTrusted;
  }

  /** Trusts this clock if another, given as its distance from the monotonic clock, agrees. */
  void compare(long otherOffset) {
    isTrusted |= agree(offset, otherOffset);
  }

  private static boolean agree(long one, long other) {
    return Math.abs(one - other) <= TimeOfDay.TOLERANCE.toMillis();
  }

  /** Returns the distance from the monotonic clock, in milliseconds. */
  long offset() {
    return offset;
  }

  /** Returns the milliseconds since 1970. */
  long millis() {
    return time.monotonicMillis() + offset;
  }
}
