package io.kringle.workloads.store;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.testkit.history.Operation.Read;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A simulated client that watches all records, and moves to another node if its node dies. Checks
 * that the versions of each key ascend, and that the final state is correct.
 */
final class StoreWatcher {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private Optional<Session> instance = Optional.empty();

  StoreWatcher(RunContext context, SimulatedCluster<StackNode> ring) {
    this.context = context;
    this.ring = ring;
  }

  void begin() {
    context.every(
        POLL_INTERVAL,
        () -> {
          if (instance.filter(Session::isAlive).isEmpty()) {
            instance = ring.anyCaller().map(Session::new).or(() -> instance);
          }
        });
  }

  /** Describes how the watched state of a key differs from its final read, if it does. */
  Optional<String> violationOf(String key, Read read) {
    Optional<WatchEvent.Changed> observed =
        instance
            .flatMap(watched -> Optional.ofNullable(watched.latest.get(key)))
            .filter(WatchEvent.Changed::isPresent);
    boolean isRight =
        observed
            .map(
                each ->
                    each.version() == read.version()
                        && read.value().equals(each.value().map(Bytes::toUtf8)))
            .orElse(read.value().isEmpty());
    return isRight
        ? Optional.empty()
        : Optional.of(
            "the last change that a watch of key %s reported was %s, but the final read returned %s"
                .formatted(key, observed, read));
  }

  /** The watch at one node instance. */
  private static final class Session implements WatchListener {
    private final SimulatedProcess<StackNode> process;
    private final StackNode node;
    private final Map<String, WatchEvent.Changed> latest = new TreeMap<>();

    Session(SimulatedProcess<StackNode> process) {
      this.process = process;
      this.node = process.runningNode();
      Result<Watch> opened = node.records().watch(WatchTarget.prefix(""), this);
      if (!opened.isOk()) {
        throw new IllegalStateException(
            "could not open a watch on the node " + process + ": " + opened);
      }
    }

    boolean isAlive() {
      return process.runs(node);
    }

    @Override
    public void onEvents(List<WatchEvent> events, Runnable taken) {
      events.forEach(this::take);
      taken.run();
    }

    private void take(WatchEvent event) {
      if (event instanceof WatchEvent.Changed changed) {
        WatchEvent.Changed before = latest.put(changed.key(), changed);
        if (before != null && before.version() >= changed.version()) {
          throw new IllegalStateException(
              "the watch on %s received changes out of order: %s arrived after %s"
                  .formatted(process, changed, before));
        }
      } else if (event instanceof WatchEvent.Reset reset) {
        Arc arc = reset.arc();
        latest.keySet().removeIf(key -> arc.contains(Id.ofKey(key)));
      }
    }
  }
}
