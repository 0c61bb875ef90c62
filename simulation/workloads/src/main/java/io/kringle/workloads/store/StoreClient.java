package io.kringle.workloads.store;

import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.testkit.history.Operation.Always;
import io.kringle.testkit.history.Operation.IfAbsent;
import io.kringle.testkit.history.Operation.IfVersion;
import io.kringle.workloads.store.StoreHistory.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A simulated client that issues random store operations, one call or burst at a time. Half of them
 * go to a home node, so that this node gets requests right after a restart. The rest go to any
 * healthy node.
 */
final class StoreClient {
  /** The key of the clients that increment. Its values are not unique, so others only scan it. */
  static final String COUNTER = "counter";

  private static final Duration MIN_REST = Duration.ofMillis(1);
  private static final Duration MIN_TTL = Duration.ofMillis(30);

  static final Duration MAX_TTL = Duration.ofSeconds(10);

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final List<String> keys;
  private final Duration longestRest;
  private final StoreCalls calls;
  private final StoreScanner walk;
  private Optional<SimulatedProcess<StackNode>> home = Optional.empty();
  private Optional<Request> asked = Optional.empty();
  private boolean stopped;

  StoreClient(
      int number,
      RunContext context,
      SimulatedCluster<StackNode> ring,
      List<String> keys,
      List<String> allKeys,
      Duration longestRest,
      StoreHistory history) {
    this.context = context;
    this.ring = ring;
    this.keys = keys;
    this.longestRest = longestRest;
    this.calls = new StoreCalls(number, history);
    this.walk = new StoreScanner(number, history, allKeys);
  }

  void begin() {
    context.after(context.random().between(MIN_REST, longestRest), this::turn);
  }

  /** Stops issuing operations. An open operation may still complete. */
  void stop() {
    stopped = true;
  }

  private void turn() {
    if (!stopped) {
      List<SimulatedProcess<StackNode>> awake = ring.callers();
      if (asked.filter(Request::isOpen).isEmpty() && !awake.isEmpty()) {
        asked = Optional.of(ask(node(awake), context.random().pick(keys)));
      }
      begin();
    }
  }

  private SimulatedProcess<StackNode> node(List<SimulatedProcess<StackNode>> awake) {
    if (home.filter(SimulatedProcess::isUp).isEmpty()) {
      home = Optional.of(context.random().pick(awake));
    }
    boolean isAtHome = context.random().chance(0.5);
    return home.filter(each -> isAtHome && awake.contains(each))
        .orElseGet(() -> context.random().pick(awake));
  }

  private Request ask(SimulatedProcess<StackNode> at, String key) {
    if (key.equals(COUNTER)) {
      return count(at);
    }
    return switch (context.random().between(0, 13)) {
      case 0, 1, 2 -> calls.get(at, key);
      case 3 -> calls.getStale(at, key);
      case 4, 5 -> calls.put(at, key, new Always());
      case 6 -> calls.put(at, key, new IfAbsent());
      case 7 -> calls.put(at, key, new IfVersion(calls.lastVersion(key)));
      case 8 -> calls.put(at, key, context.random().between(MIN_TTL, MAX_TTL));
      case 9 -> calls.delete(at, key, new Always());
      case 10 -> calls.delete(at, key, new IfVersion(calls.lastVersion(key)));
      case 11 -> walk.step(at, context.random());
      case 12 -> calls.updateConcurrently(at, key);
      default -> calls.update(at, key);
    };
  }

  /** Mostly increments; now and then replaces the counter by text, or lets it expire. */
  private Request count(SimulatedProcess<StackNode> at) {
    return switch (context.random().between(0, 24)) {
      case 0, 1, 2 -> calls.get(at, COUNTER);
      case 3 -> calls.getStale(at, COUNTER);
      case 4, 5 ->
          calls.setExpiry(at, COUNTER, Optional.of(context.random().between(MIN_TTL, MAX_TTL)));
      case 6 -> calls.setExpiry(at, COUNTER, Optional.empty());
      case 7 ->
          context.random().chance(0.25)
              ? calls.put(at, COUNTER, new Always())
              : calls.delete(at, COUNTER, new Always());
      case 8 -> calls.increment(at, COUNTER, context.random().chance(0.25) ? Long.MAX_VALUE : -1);
      case 9, 10, 11 -> calls.increment(at, COUNTER, 1, context.random().between(MIN_TTL, MAX_TTL));
      default -> calls.increment(at, COUNTER, context.random().between(-500, 1_000));
    };
  }
}
