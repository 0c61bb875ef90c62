package io.kringle.sim.stack;

import io.kringle.sim.ExploreProcess;
import io.kringle.sim.ExploreRing;
import io.kringle.sim.ExploreStage;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import java.time.Duration;
import java.util.List;

/**
 * A process is killed, and its supervisor starts it again at once: before the others have done
 * anything about it, and while what it has promised them still counts.
 */
final class RestartFaults {
  private static final Duration SOONEST = Duration.ofMillis(5);
  private static final Duration LATEST = Duration.ofMillis(300);
  private static final int MAX_CONCURRENCY = 3;

  private final ExploreStage stage;
  private final ExploreRing<StackNode> ring;

  RestartFaults(ExploreStage stage, ExploreRing<StackNode> ring) {
    this.stage = stage;
    this.ring = ring;
  }

  /** What may happen. */
  List<Fault> kinds() {
    return List.of(new Fault(FaultKind.CRASH, this::restart));
  }

  private void restart() {
    int count = stage.random().between(1, MAX_CONCURRENCY);
    for (ExploreProcess<StackNode> one : stage.random().some(ring.up(), count)) {
      Duration after = stage.random().between(SOONEST, LATEST);
      stage.story().tell("%s is killed, and back after %d ms".formatted(one, after.toMillis()));
      one.kill();
      stage.simulation().at(after, one::startIfDown);
    }
  }
}
