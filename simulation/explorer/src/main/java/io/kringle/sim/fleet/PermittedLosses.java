package io.kringle.sim.fleet;

import java.util.ArrayList;
import java.util.List;

/**
 * Records which acknowledged writes a simulated ring may have lost without breaking a promise,
 * because a majority of their replicas has forgotten them. Faults go that far only if the run's
 * driver consults this record.
 */
public final class PermittedLosses {
  private final List<Period> periods = new ArrayList<>();
  private boolean isConsulted;
  private boolean isAnySilent;

  private record Period(long fromNanos, long toNanos) {}

  PermittedLosses() {}

  /** Lifts the {@link DiskLimits} on power cuts, rollbacks, and damaged logs and records. */
  public void consult() {
    isConsulted = true;
  }

  public boolean isConsulted() {
    return isConsulted;
  }

  /** Permits the loss of the writes of a period, which the ring must report. */
  public void permit(long fromNanos, long toNanos) {
    periods.add(new Period(fromNanos, toNanos));
  }

  /** Permits a loss that the ring may never learn of, because the disks that lost writes lie. */
  public void permitSilently(long fromNanos, long toNanos) {
    permit(fromNanos, toNanos);
    isAnySilent = true;
  }

  /** Returns whether the ring may have lost writes without knowing it. */
  public boolean isAnySilent() {
    return isAnySilent;
  }

  /** Returns whether a write that was in flight between these times may be lost. */
  public boolean permits(long begunNanos, long acknowledgedNanos) {
    return periods.stream()
        .anyMatch(each -> begunNanos <= each.toNanos() && acknowledgedNanos >= each.fromNanos());
  }
}
