package io.kringle.workloads.scale;

import io.kringle.KringleQueue;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Runs tasks in a simulation, with a queue per few nodes. Each acknowledged task must run. */
final class TaskWork implements Work {
  private static final Duration INTERVAL = Duration.ofSeconds(20);
  private static final int CONCURRENCY = 4;

  private final ScaleContext context;
  private final List<String> acknowledged = new ArrayList<>();
  private final Set<String> done = new HashSet<>();

  TaskWork(ScaleContext context) {
    this.context = context;
  }

  @Override
  public void start(ScaleNode node) {
    KringleQueue<String> queue = node.kringle().tasks().queue(node.team(), String.class);
    var unused = queue.work((task, run) -> done.add(task), CONCURRENCY);
    MeasuredOperation enqueue =
        MeasuredOperation.of(node, "enqueue", Id.ofKey("queue/0/" + node.team()));
    context.every(
        node,
        INTERVAL,
        () -> {
          String task = context.newName(node.team() + "/");
          context.outcomes().follow(enqueue, queue.enqueue(task), added -> acknowledged.add(task));
        });
  }

  @Override
  public void check() {
    acknowledged.stream()
        .filter(task -> !done.contains(task))
        .forEach(task -> context.outcomes().lost("task", task + " has not run"));
  }
}
