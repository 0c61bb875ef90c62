package io.kringle.sim.repair;

import java.time.Duration;
import java.util.Optional;

/**
 * Reports how quickly a simulated ring recovered from one large fault. Times are virtual.
 *
 * @param agreedAfter the time from the crash, the healing of the split or the arrival of the crowd
 *     to a stable agreement; empty if there was none within ten minutes
 * @param violation the reason why the target was missed; empty if it was met
 */
public record RepairReport(
    RepairPlan plan,
    RepairFigures figures,
    Optional<Duration> agreedAfter,
    Optional<String> violation,
    long messages,
    double virtualSeconds,
    long traceHash) {}
