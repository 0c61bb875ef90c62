package io.kringle.entities.protocol;

import io.kringle.Finding;
import io.kringle.common.BoundedMap;
import io.kringle.common.Scheduler;
import io.kringle.entities.messages.EntityId;
import io.kringle.node.spi.HealthReport;
import java.time.Duration;

/** Remembers some entities whose timers or messages keep failing, for the node's health. */
final class StuckEntities {
  private static final int CAPACITY = 5;

  /** Longer than the longest interval between two retries. */
  private static final long RETENTION_NANOS = Duration.ofSeconds(40).toNanos();

  private final Scheduler clock;
  private final BoundedMap<EntityId, Report> reports = new BoundedMap<>(CAPACITY);

  private record Report(String problem, long time) {}

  StuckEntities(Scheduler clock) {
    this.clock = clock;
  }

  void report(EntityId entity, String problem) {
    reports.putNewest(entity, new Report(problem, clock.now()));
  }

  void clear(EntityId entity) {
    reports.remove(entity);
  }

  void health(HealthReport health) {
    reports.values().removeIf(report -> clock.now() - report.time() > RETENTION_NANOS);
    reports.forEach((entity, report) ->
        health.action(
            Finding.ENTITY_STUCK,
            entity
                + " is stuck, and retries until its cause is fixed: "
                + report.problem()
                + "; to give up instead, see 'kringle entity backlog'"));
  }
}
