package io.kringle.workloads.store;

import io.kringle.StoreChange;
import io.kringle.common.Bytes;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.workload.Padding;
import io.kringle.testkit.history.Operation.Read;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A simulated client that watches a prefix, and moves to another node if its node dies. Checks that
 * the versions of each key ascend, and that the final state is correct.
 */
final class StoreWatcher {
  /** More prefixes than poll for themselves on a node. */
  private static final int CROWD = 60;

  private final RingContext context;
  private final boolean isCrowded;
  private final String prefix;
  private Optional<Application> home = Optional.empty();
  private Map<String, StoreChange.Entry> latest = new TreeMap<>();

  /** A crowded watch has to share its polls. */
  StoreWatcher(RingContext context, String prefix, boolean isCrowded) {
    this.isCrowded = isCrowded;
    this.context = context;
    this.prefix = prefix;
  }

  /** Opens the watch on this node, unless it is open. */
  void ensureOpen(Application node) {
    if (home.filter(Application::isRunning).isEmpty()) {
      Map<String, StoreChange.Entry> state = new TreeMap<>();
      home = Optional.of(node);
      latest = state;
      for (int i = 0; isCrowded && i < CROWD; i++) {
        context.follow(
            node,
            "an idle watch",
            node.kringle().store().watchPrefix(prefix + "idle " + i, _ -> {}),
            watch -> {},
            failure -> {});
      }
      context.follow(
          node,
          "a watch",
          node.kringle().store().watchPrefix(prefix, change -> take(node, state, change)),
          watch -> {},
          failure -> home = home.filter(other -> other != node));
    }
  }

  private void take(Application node, Map<String, StoreChange.Entry> state, StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      StoreChange.Entry before = state.put(entry.key(), entry);
      if (before != null && before.version() >= entry.version()) {
        context.fail(
            "the watch on %s received changes of %s out of order: version %d after %d"
                .formatted(node, entry.key(), entry.version(), before.version()));
      }
    } else if (change instanceof StoreChange.Reset reset) {
      state.keySet().removeIf(reset::affects);
    }
  }

  /** Describes how the watched state of a key differs from its final read, if it does. */
  Optional<String> violationOf(String key, Read read) {
    Optional<Read> observed =
        Optional.ofNullable(latest.get(key))
            .filter(entry -> entry.value().isPresent())
            .map(entry ->
                new Read(
                    entry.version(),
                    entry.value().map(value -> Padding.remove(Bytes.of(value).toUtf8()))));
    return observed.map(read::equals).orElse(read.value().isEmpty())
        ? Optional.empty()
        : Optional.of(
            "the last change that a watch of key %s reported was %s, but the final read returned %s"
                .formatted(key, observed, read));
  }
}
