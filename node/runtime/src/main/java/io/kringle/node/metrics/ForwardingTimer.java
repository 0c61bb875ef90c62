package io.kringle.node.metrics;

import io.micrometer.core.instrument.AbstractTimer;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A latency metric that can also record each sample in a second timer. The second timer needs the
 * samples, not their sum, to compute percentiles. Thread-safe.
 */
final class ForwardingTimer extends AbstractTimer {
  private final Timer first;
  private volatile @Nullable Timer second;

  ForwardingTimer(Timer first, PauseDetector pauses) {
    super(
        first.getId(),
        Clock.SYSTEM,
        DistributionStatisticConfig.NONE,
        pauses,
        first.baseTimeUnit(),
        false);
    this.first = first;
  }

  Timer alsoRecordIn(Timer timer) {
    second = timer;
    return timer;
  }

  @Override
  protected void recordNonNegative(long amount, TimeUnit unit) {
    first.record(amount, unit);
    Timer present = second;
    if (present != null) {
      present.record(amount, unit);
    }
  }

  @Override
  public long count() {
    return first.count();
  }

  @Override
  public double totalTime(TimeUnit unit) {
    return first.totalTime(unit);
  }

  @Override
  public double max(TimeUnit unit) {
    return first.max(unit);
  }
}
