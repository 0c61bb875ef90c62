package io.kringle.workloads.store;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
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
  /**
   * The end of the key of the clients that increment. Its values are not unique, so others only
   * scan it.
   */
  static final String COUNTER = "counter";

  private static final Duration MIN_TTL = Duration.ofMillis(30);

  static final Duration MAX_TTL = Duration.ofSeconds(10);

  private final RingContext context;
  private final List<String> keys;
  private final StoreCalls calls;
  private final StoreScanner walk;
  private Optional<Application> home = Optional.empty();
  private Optional<Request> asked = Optional.empty();

  StoreClient(
      int number, RingContext context, List<String> keys, StoreScanner walk, StoreHistory history) {

    this.context = context;

    this.keys = keys;

    this.calls = new StoreCalls(number, history);
    this.walk = walk;
  }

  /** Starts an operation on this node or on the home node, unless the previous one is open. */
  void act(Application node) {
    if (asked.filter(Request::isOpen).isEmpty()) {
      home = home.filter(Application::isRunning).or(() -> Optional.of(node));
      boolean isAtHome = context.random().chance(0.5) && home.get().machine().isAwake();
      asked = Optional.of(ask(isAtHome ? home.get() : node, context.random().pick(keys)));
    }
  }

  private Request ask(Application at, String key) {
    if (key.endsWith(COUNTER)) {
      return count(at, key);
    }
    return switch (context.random().between(0, 13)) {
      case 0, 1, 2 -> calls.get(at, key);
      case 3 -> calls.getStale(at, key);
      case 4, 5 -> calls.put(at, key, new Always());
      case 6 -> calls.put(at, key, new IfAbsent());
      case 7 -> calls.put(at, key, new IfVersion(calls.lastVersion(key)));
      case 8 -> calls.put(at, key, context.random().between(MIN_TTL, MAX_TTL));
      case 9 -> calls.delete(at, key);
      case 10 -> calls.delete(at, key, calls.lastVersion(key));
      case 11 -> walk.step(at, context.random());
      case 12 -> calls.updateConcurrently(at, key);
      default -> calls.update(at, key);
    };
  }

  /** Mostly increments; now and then replaces the counter by text, or lets it expire. */
  private Request count(Application at, String key) {
    return switch (context.random().between(0, 24)) {
      case 0, 1, 2 -> calls.get(at, key);
      case 3 -> calls.getStale(at, key);
      case 4, 5 ->
          calls.setExpiry(at, key, Optional.of(context.random().between(MIN_TTL, MAX_TTL)));
      case 6 -> calls.setExpiry(at, key, Optional.empty());
      case 7 ->
          context.random().chance(0.25) ? calls.put(at, key, new Always()) : calls.delete(at, key);
      case 8 -> calls.increment(at, key, context.random().chance(0.25) ? Long.MAX_VALUE : -1);
      case 9, 10, 11 -> calls.increment(at, key, 1, context.random().between(MIN_TTL, MAX_TTL));
      default -> calls.increment(at, key, context.random().between(-500, 1_000));
    };
  }
}
