package io.kringle.workloads.store;

import io.kringle.Kringle;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Starts three nodes that expect each other, with writes and faults from time zero. At the first
 * acknowledgement or sign of readiness, one node loses its disk for good.
 */
public final class FoundingRun {
  private static final Figure WRITES = Figure.total("writes", "acknowledged writes");

  public static final Workload WORKLOAD =
      new Workload(
          "founding",
          "Write to a ring of three while it forms under faults, and destroy a disk as soon as a"
              + " write is acknowledged or a node is ready. Check that the other two nodes serve"
              + " every acknowledged write. Of the faults, it injects crash, pause and partition.",
          List.of(),
          List.of(WRITES, Figure.MESSAGES),
          config -> new FoundingRun(config).run());

  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final Map<String, ?> SETTINGS =
      Map.of("seeds", List.of("kringle:7400"), "expect", NODES.size(), "start-timeout", "10m");
  private static final Duration CALL_INTERVAL = Duration.ofMillis(20);
  private static final Duration MAX_FAULT = Duration.ofSeconds(8);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final RunConfig config;
  private final RunContext context;
  private final SimulatedRing<Kringle> ring;
  private final List<String> acknowledged = new ArrayList<>();
  private boolean wasReady;
  private boolean isDiskLost;
  private int keys;

  private FoundingRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    ring =
        SimulatedRing.builder()
            .nodes(1)
            .withSeedName()
            .inlineHandlers()
            .withoutLogs()
            .startIn(context.simulation());
    // The builder has formed a ring of its own.
    ring.crash(0);
    NODES.forEach(_ -> ring.add(SETTINGS));
  }

  private RunResult run() {
    try (ring) {
      context.check(this::phases);
    }
    context.count(WRITES, acknowledged.size());
    return RunResult.of(context);
  }

  private Optional<String> phases() {
    context.every(CALL_INTERVAL, this::call);
    strike(context.faultRandom().pick(NODES));
    if (!context.simulation().runUntil(() -> !joined().isEmpty(), LIMIT)) {
      return Optional.of("no node has founded a ring");
    }
    int founder = joined().getFirst();
    // The replicas are in place within a few round trips, so faults must come quickly.
    for (int i = 0; i < NODES.size() && !runUntilPromise(randomTime(Duration.ofMillis(300))); i++) {
      strike(context.faultRandom().pick(NODES));
    }
    if (!runUntilPromise(LIMIT)) {
      return Optional.of("the ring has acknowledged no write");
    }
    int victim =
        context.faultRandom().chance(0.7) ? founder : context.faultRandom().pick(others(founder));
    context.log("node" + victim + " is lost with its disk");
    isDiskLost = true;
    if (ring.isUp(victim)) {
      ring.vanish(victim);
    }
    ring.heal();
    others(victim).stream().filter(node -> !ring.isUp(node)).forEach(ring::restart);
    return audit(others(victim).getFirst());
  }

  private boolean runUntilPromise(Duration limit) {
    return context.simulation().runUntil(() -> wasReady || !acknowledged.isEmpty(), limit);
  }

  private Duration randomTime(Duration max) {
    return context.faultRandom().between(Duration.ofMillis(1), max);
  }

  private void strike(int node) {
    FaultKind kind =
        context.faultRandom().pick(List.of(FaultKind.CRASH, FaultKind.PAUSE, FaultKind.PARTITION));
    Duration lasts = randomTime(MAX_FAULT);
    if (!config.faults().contains(kind) || !ring.isUp(node)) {
      return;
    }
    context.log("%s of node%d for %d ms".formatted(kind, node, lasts.toMillis()));
    if (kind == FaultKind.PAUSE) {
      ring.pause(node, lasts);
    } else if (kind == FaultKind.PARTITION) {
      ring.partition(List.of(node), others(node));
      context.after(lasts, ring::heal);
    } else {
      ring.crash(node);
      context.after(lasts, () -> restart(node));
    }
  }

  private void restart(int node) {
    if (!isDiskLost) {
      ring.restart(node);
    }
  }

  private static List<Integer> others(int node) {
    return NODES.stream().filter(other -> other != node).toList();
  }

  private List<Integer> joined() {
    return NODES.stream()
        .filter(node -> ring.isUp(node) && ring.joined(node).toCompletableFuture().isDone())
        .toList();
  }

  private void call() {
    for (int node : isDiskLost ? List.<Integer>of() : joined()) {
      String key = "key-" + keys++;
      var _ = ring.node(node).store().put(key, key).thenRun(() -> acknowledged.add(key));
      var _ = ring.node(node).health().thenAccept(health -> wasReady |= health.isReady());
    }
  }

  /** Also reads a key that nobody has written: a ready ring must survive the loss as well. */
  private Optional<String> audit(int node) {
    long end = context.now() + LIMIT.toNanos();
    while (read(node, "absent").isCompletedExceptionally()) {
      if (context.now() > end) {
        return Optional.of("the ring has not survived the loss of one node");
      }
      ring.run(Duration.ofSeconds(1));
    }
    ring.run(Duration.ofSeconds(30));
    return List.copyOf(acknowledged).stream()
        .filter(key -> read(node, key).exceptionally(_ -> Optional.empty()).join().isEmpty())
        .findFirst()
        .map(key -> key + " was acknowledged, but cannot be read");
  }

  private CompletableFuture<Optional<String>> read(int node, String key) {
    CompletableFuture<Optional<String>> text =
        ring.node(node).store().get(key).thenApply(entry -> entry.text()).toCompletableFuture();
    context.simulation().runUntil(text::isDone, LIMIT);
    return text;
  }
}
