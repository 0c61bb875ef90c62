package io.kringle.replication.watches;

import io.kringle.replication.watches.HintMessage.Gap;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import java.util.concurrent.TimeUnit;

/**
 * A list of recently changed keys, with the times at which it was requested and arrived, by {@code
 * World.clock}. It converts the report's durations to local times, which hold for any delay of the
 * messages, and for clock rates that differ by up to an eighth.
 */
public record TimedReport(Report report, long askedAt, long receivedAt) {
  /** Returns the most that another node's clock may count during a duration of this one's. */
  public static long stretched(long duration) {
    return duration + duration / 8;
  }

  /** Returns the time up to which the report is complete. */
  public long asOf() {
    return askedAt - stretched(TimeUnit.MILLISECONDS.toNanos(report.ageMillis()));
  }

  /** Returns the time from which the report is complete for an arc. */
  public long since(Arc arc) {
    long span = ChangeHistory.WINDOW.toNanos();
    for (Gap gap : report.gaps()) {
      if (gap.arc().overlaps(arc)) {
        span = Math.min(span, TimeUnit.MILLISECONDS.toNanos(gap.spanMillis()));
      }
    }
    return startOf(span);
  }

  /** Returns the time at which a gap ends. */
  public long since(Gap gap) {
    return startOf(TimeUnit.MILLISECONDS.toNanos(gap.spanMillis()));
  }

  private long startOf(long span) {
    return receivedAt - span / 9 * 8;
  }

  /** Whether the report says nothing about some ids of an arc. */
  public boolean isSilent(Arc arc) {
    return report.silent().stream().anyMatch(silent -> silent.overlaps(arc));
  }
}
