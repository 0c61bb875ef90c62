package io.kringle.workloads.store;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.workload.RunConfig;
import io.kringle.testkit.history.Operation;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.workloads.store.StoreHistory.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A few keys for which simulated clients compete, and the history of their operations. */
final class SharedKeys {
  /** Longer than any time to live, on any clock. */
  private static final Duration LAST_EXPIRY = StoreClient.MAX_TTL.multipliedBy(2);

  /** Watches send their own messages, so most runs have none. */
  private static final int WATCHED_INTERVAL = 7;

  final StoreHistory history;
  private final RingContext context;
  private final String prefix;
  private final List<String> keys;
  private final List<StoreClient> clients = new ArrayList<>();
  private final Optional<StoreWatcher> watcher;

  SharedKeys(RingContext context, String prefix) {
    this.context = context;
    this.prefix = prefix;
    RunConfig config = context.config();
    history = new StoreHistory(context);
    List<String> plain =
        IntStream.range(0, config.get(StoreDriver.KEYS))
            .mapToObj(number -> prefix + "key " + number)
            .toList();
    int counting = config.get(StoreDriver.COUNTING_CLIENTS);
    List<String> counter = counting == 0 ? List.of() : List.of(prefix + StoreClient.COUNTER);
    keys = Stream.of(plain, counter, fixed()).flatMap(List::stream).toList();
    for (int i = 0; i < config.get(StoreDriver.CLIENTS) + counting; i++) {
      clients.add(
          new StoreClient(
              i,
              context,
              i < config.get(StoreDriver.CLIENTS) ? plain : counter,
              new StoreScanner(i, history, prefix, keys),
              history));
    }
    watcher =
        config.seed() % WATCHED_INTERVAL == 0
            ? Optional.of(
                new StoreWatcher(context, prefix, config.seed() % (2 * WATCHED_INTERVAL) == 0))
            : Optional.empty();
  }

  private List<String> fixed() {
    return StoreScanner.FIXED.stream().map(end -> prefix + end).toList();
  }

  /** Blocks until the keys that every scan must find are stored. */
  void prepare() {
    StoreCalls writer = new StoreCalls(clients.size(), history);
    fixed()
        .forEach(key ->
            insist("the put of " + key, node -> writer.put(node, key, new Operation.Always())));
  }

  void act(Application node) {
    watcher.ifPresent(all -> all.ensureOpen(node));
    context.random().pick(clients).act(node);
  }

  /** Reads and scans all keys as a new client, after all times to live have expired. */
  void audit() {
    context.anyCaller().ifPresent(node -> watcher.ifPresent(all -> all.ensureOpen(node)));
    // A merged arc continues from the earlier of two clocks. That clock stood still while all
    // members of its arc were down, at most for the duration of the faults.
    Duration lateness = LAST_EXPIRY.plus(context.config().duration());
    long deadline = context.now() + lateness.toNanos();
    readAll();
    while (context.now() < deadline && keys.stream().anyMatch(key -> isLimited(lastRead(key)))) {
      context.sleep(StoreClient.MAX_TTL.dividedBy(2));
      readAll();
    }
    keys.forEach(this::checkFinalRead);
    // The counter's value does not show whether it is yet to expire, so each attempt reads it anew.
    watcher.ifPresent(all ->
        context.complete(node -> {
          read(keys.get(keys.size() - StoreScanner.FIXED.size() - 1));
          return keys.stream()
              .flatMap(key -> all.violationOf(key, lastRead(key)).stream())
              .findFirst();
        }));
  }

  private void readAll() {
    keys.forEach(this::read);
    StoreScanner walk = new StoreScanner(clients.size(), history, prefix, keys);
    do {
      insist("the final scan", walk::step);
    } while (!walk.isAtStart());
  }

  private void read(String key) {
    insist("the read of " + key, node -> new StoreCalls(clients.size(), history).get(node, key));
  }

  private void insist(String what, Function<Application, Request> call) {
    context.complete(node -> {
      Request request = call.apply(node);
      context.runUntil(() -> !request.isOpen(), RingContext.MAX_HEALING);
      return request.hasSucceeded() ? Optional.empty() : Optional.of(what + " fails");
    });
  }

  private void checkFinalRead(String key) {
    Read last = lastRead(key);
    // The counter may have expired whatever its last write was; linearizability covers it.
    if (!key.endsWith(StoreClient.COUNTER) && StoreChecker.isLost(operationsOf(key), last)) {
      context.count(StoreHistory.LOST_WRITES);
      context.fail(
          "an acknowledged write of %s is lost: the final read is %s".formatted(key, last));
    } else if (isLimited(last)) {
      context.fail("key %s still exists after its TTL: %s".formatted(key, last));
    }
  }

  private List<Operation> operationsOf(String key) {
    return history.operations().stream().filter(each -> each.key().equals(key)).toList();
  }

  private Read lastRead(String key) {
    return operationsOf(key).stream()
        .filter(operation -> operation.client() == clients.size())
        .flatMap(operation ->
            operation.outcome() instanceof Read read ? Stream.of(read) : Stream.empty())
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  private static boolean isLimited(Read read) {
    return read.value().filter(StoreCalls::isLimited).isPresent();
  }

  void checkHistory() {
    history.close();
    StoreChecker.contradiction(history.operations()).ifPresent(context::fail);
  }
}
