package io.kringle.tasks.protocol;

import io.kringle.QueueLimits;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.TaskItem;
import java.time.Duration;
import java.util.Optional;

/** Converts queue limits between their API form and their stored form. */
final class QueueLimitsConverter {
  private static final int ANY = Integer.MAX_VALUE;

  private QueueLimitsConverter() {}

  static Optional<TaskItem.Limits> toItem(QueueLimits limits) {
    return limits.equals(QueueLimits.NONE)
        ? Optional.empty()
        : Optional.of(
            new TaskItem.Limits(
                limits.running().orElse(ANY),
                limits.rate().map(QueueLimits.Rate::count).orElse(ANY),
                limits.rate().map(rate -> rate.period().toMillis()).orElse(0L),
                UnknownFields.NONE));
  }

  static QueueLimits toApi(TaskItem.Limits limits) {
    QueueLimits running =
        limits.maxRunning() == ANY
            ? QueueLimits.NONE
            : QueueLimits.NONE.withMaxRunning(limits.maxRunning());
    return limits.maxStarts() == ANY
        ? running
        : running.withRate(limits.maxStarts(), Duration.ofMillis(limits.periodMillis()));
  }
}
