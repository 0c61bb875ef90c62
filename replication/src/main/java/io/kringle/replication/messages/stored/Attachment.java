package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.Edit;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Data that a feature stores beside the value of a record, such as the timers of an entity; the
 * stored form of an {@link Edit.Attach}. Its numbers may have any value, and saturate.
 *
 * @param time the arc's time when it was written
 * @param alarm counts from that time
 * @param hasOutlivedValue whether the record's value has been deleted or has expired since
 */
public record Attachment(
    Bytes data, long time, Optional<Duration> alarm, boolean hasOutlivedValue) {
  static Optional<Attachment> of(Edit.Attach edit, long time) {
    return edit.data().size() == 0
        ? Optional.empty()
        : Optional.of(new Attachment(edit.data(), time, edit.alarm(), false));
  }

  Attachment outlivingValue() {
    return new Attachment(data, time, alarm, true);
  }

  /** Returns the milliseconds since it was written, at the arc's time {@code now}. */
  public long age(long now) {
    return Math.max(0, Math.min(now - time, Ranges.MAX_MILLIS));
  }

  /**
   * Returns the arc's time at which the alarm is due. If a merge has set the clock back, that is
   * now, so that the owner of the attachment sets the alarm again.
   */
  public OptionalLong alarmTime(long now) {
    if (alarm.isEmpty()) {
      return OptionalLong.empty();
    }
    boolean isValid =
        time <= now && !alarm.get().isNegative() && alarm.get().compareTo(Edit.MAX_ALARM) <= 0;
    return OptionalLong.of(isValid ? now - age(now) + alarm.get().toMillis() : now);
  }

  /**
   * Returns a copy with the same age, on a clock that shows {@code now} instead of {@code then}.
   */
  public Attachment moved(long then, long now) {
    return new Attachment(data, now - age(then), alarm, hasOutlivedValue);
  }
}
