package io.kringle.workloads.scale;

import io.kringle.KringleQueue;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Runs tasks in a simulation, with a queue per few nodes. Each acknowledged task must run. */
final class TaskWork extends Work {
  private static final Duration INTERVAL = Duration.ofSeconds(20);
  private static final int CONCURRENCY = 4;

  private final List<String> acknowledged = new ArrayList<>();
  private final Set<String> done = new HashSet<>();

  TaskWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  private KringleQueue<String> queue(Application node) {
    return node.kringle().tasks().queue(team(node), String.class);
  }

  @Override
  public void start(Application node) {
    staggered(node, () -> queue(node).work((task, run) -> done.add(task), CONCURRENCY));
  }

  @Override
  public void act(Application node) {
    String task = newName(team(node) + "/");
    outcomes.follow(
        MeasuredOperation.of(node, "enqueue", Id.ofKey("queue/0/" + team(node))),
        queue(node).enqueue(task),
        added -> acknowledged.add(task));
  }

  @Override
  public void checkHistory() {
    acknowledged.stream()
        .filter(task -> !done.contains(task))
        .forEach(task -> outcomes.lost("task", task + " has not run"));
  }
}
