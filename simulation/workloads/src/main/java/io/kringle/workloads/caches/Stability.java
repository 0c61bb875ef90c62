package io.kringle.workloads.caches;

import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells since when the ring has been stable: no node has had a fault, started or ended, and every
 * arc has been healthy with the same leader and members. Some promises hold only in such a ring.
 */
final class Stability {
  private final RingContext context;
  private final List<Application> nodes = new ArrayList<>();
  private List<Object> layout = List.of();
  private long changedNanos;

  Stability(RingContext context) {
    this.context = context;
  }

  void add(Application node) {
    nodes.add(node);
  }

  List<Application> running() {
    return nodes.stream().filter(Application::isRunning).toList();
  }

  List<Application> members() {
    return running().stream().filter(node -> !node.isClient()).toList();
  }

  /** Looks at the ring. A change counts from the moment at which it is noticed. */
  void observe() {
    List<Object> present = new ArrayList<>(running());
    boolean isHealthy = true;
    for (Application member : members()) {
      for (ArcStatus arc : member.machine().arcs()) {
        present.add(List.of(arc.arc(), arc.generation(), arc.term(), arc.leader(), arc.members()));
        isHealthy &=
            arc.health().state() != ArcHealth.State.UNAVAILABLE && arc.learners().isEmpty();
      }
    }
    if (!isHealthy || !present.equals(layout)) {
      layout = present;
      changedNanos = context.now();
    }
  }

  /** Returns whether the ring has been stable from a time until now. */
  boolean holdsSince(long nanos) {
    observe();
    return Math.max(changedNanos, context.faultEndNanos()) < nanos;
  }
}
