package io.kringle.workloads.store;

import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.workload.HistoryText;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.Simulation;
import io.kringle.testkit.history.HistoryLine;
import io.kringle.testkit.history.Operation;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.workloads.store.StoreHistory.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs one simulation of the store under faults, determined by a random seed.
 *
 * <ol>
 *   <li>The ring forms without faults, and stores the keys that every scan must find.
 *   <li>Clients start, and then the faults; {@link StackNodeFactory} describes their limits.
 *   <li>Within {@link #MAX_HEALING} the nodes are one ring, each arc has one leader and equal
 *       replicas, and no stray replica remains. Clients stop meanwhile, and get their last
 *       responses.
 *   <li>Every key is read again after all times to live have expired. The history is checked even
 *       if an earlier phase failed.
 *   <li>In every seventh run a client has watched all records, and must know their final state.
 * </ol>
 */
public final class StoreRun {
  static final WorkloadOption CLIENTS =
      new WorkloadOption("--clients", "The number of concurrent clients", 1, 100, 5);
  static final WorkloadOption KEYS =
      new WorkloadOption("--keys", "The number of keys that the clients share", 1, 1_000, 3);
  static final WorkloadOption COUNTING_CLIENTS =
      new WorkloadOption(
          "--counting-clients",
          "The number of additional clients that increment a shared counter and change its expiry",
          0,
          100,
          2);

  public static final Workload WORKLOAD =
      new Workload(
          "store",
          "Run clients that read, write and increment a few keys under random faults. Check that"
              + " no acknowledged write is lost, that all replicas are equal, and that the history"
              + " is linearizable.",
          List.of(
              WorkloadOption.NODES,
              WorkloadOption.CLIENT_NODES,
              WorkloadOption.SECONDS,
              CLIENTS,
              KEYS,
              COUNTING_CLIENTS),
          StoreHistory.FIGURES,
          true,
          config -> new StoreRun(config).run());

  static final Duration MAX_HEALING = Duration.ofMinutes(2);

  /** Longer than any operation takes. */
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(90);

  private static final Duration CALM = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int READ_TRIES = 10;

  /** Watches send their own messages, so most runs have none. */
  private static final int WATCHED_INTERVAL = 7;

  /** In the other runs, each node is in its own zone. */
  private static final int ZONED_INTERVAL = 4;

  /** Longer than any time to live, on any clock. */
  private static final Duration LAST_EXPIRY = StoreClient.MAX_TTL.multipliedBy(2);

  private final RunConfig config;
  private final StackSettings settings;
  private final RunContext context;
  private final Simulation simulation;
  private final SeededRandom random;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final StoreHistory history;
  private final List<String> plainKeys;
  private final List<String> keys;
  private final Optional<StoreWatcher> watcher;

  StoreRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    simulation = context.simulation();
    random = context.random();
    settings = StackSettings.draw(random);
    StackNodeFactory stack =
        new StackNodeFactory(context.codec(), settings.stack(), config.filter());
    if (config.seed() % ZONED_INTERVAL == ZONED_INTERVAL - 1) {
      stack.setZones(random.between(2, 4));
    }
    harness = new StackHarness(config, context, stack, POLL_INTERVAL);
    ring = harness.ring();
    history = new StoreHistory(context);
    plainKeys = IntStream.range(0, config.get(KEYS)).mapToObj(number -> "key " + number).toList();
    List<String> counter =
        config.get(COUNTING_CLIENTS) == 0 ? List.of() : List.of(StoreClient.COUNTER);
    keys = Stream.of(plainKeys, counter, StoreScanner.FIXED).flatMap(List::stream).toList();
    boolean isWatched = config.seed() % WATCHED_INTERVAL == 0;
    watcher = isWatched ? Optional.of(new StoreWatcher(context, ring)) : Optional.empty();
  }

  RunResult run() {
    return harness.run(this::execute).withHistory(jsonLines(config.seed(), history.operations()));
  }

  private static HistoryText jsonLines(long seed, List<Operation> operations) {
    return firstLine ->
        operations.stream().map(each -> new HistoryLine(Optional.of(seed), each).toJson()).toList();
  }

  private Optional<String> execute() {
    context.log(settings.toString());
    Optional<String> unhealed =
        harness
            .grow()
            .or(harness::addClients)
            .or(this::writeFixedKeys)
            .or(this::serveUnderFaults)
            .or(this::readAll)
            .or(() -> harness.within(MAX_HEALING, this::checkWatcher));
    history.close();
    return StoreChecker.contradiction(history.operations()).or(() -> unhealed);
  }

  private Optional<String> writeFixedKeys() {
    StoreCalls writer = new StoreCalls(clientCount(), history);
    return StoreScanner.FIXED.stream()
        .filter(
            key ->
                !isAnswered(
                    () -> writer.put(random.pick(ring.awake()), key, new Operation.Always())))
        .findFirst()
        .map(key -> key + " cannot be written before the faults");
  }

  private Optional<String> serveUnderFaults() {
    List<StoreClient> clients = new ArrayList<>();
    for (int i = 0; i < clientCount(); i++) {
      List<String> own = i < config.get(CLIENTS) ? plainKeys : List.of(StoreClient.COUNTER);
      clients.add(new StoreClient(i, context, ring, own, keys, settings.longestRest(), history));
    }
    clients.forEach(StoreClient::begin);
    watcher.ifPresent(StoreWatcher::begin);
    context.every(POLL_INTERVAL, this::poll);
    harness.injectFaults();

    Optional<String> torn = harness.within(MAX_HEALING, ring::disagreement);
    simulation.run(CALM);
    clients.forEach(StoreClient::stop);
    simulation.runUntil(history::isAllAnswered, LAST_ANSWERS);
    return torn.or(
        () ->
            history.isAllAnswered()
                ? harness.within(MAX_HEALING, harness::unhealed)
                : Optional.of(
                    "a simulated client was still waiting for a response after the faults had"
                        + " ended"));
  }

  /** Returns the number of clients, which is also the number of the final reader. */
  private int clientCount() {
    return config.get(CLIENTS) + config.get(COUNTING_CLIENTS);
  }

  private void poll() {
    if (!history.isAllAnswered()) {
      history.poll(harness.areWithinReach());
    }
  }

  /** Reads every key as a new client, and then scans all keys. */
  private Optional<String> readAll() {
    simulation.run(LAST_EXPIRY);
    Optional<String> unread = readOnce();
    if (unread.isEmpty() && keys.stream().anyMatch(key -> isLimited(lastRead(key)))) {
      // A merged arc continues from the earlier of two clocks. That clock stood still while all
      // members of its arc were down, at most for the duration of the faults.
      simulation.run(config.duration());
      unread = readOnce();
    }
    return unread.or(() -> keys.stream().flatMap(key -> checkFinalRead(key).stream()).findFirst());
  }

  private Optional<String> readOnce() {
    StoreCalls reader = new StoreCalls(clientCount(), history);
    for (String key : keys) {
      if (!isAnswered(() -> reader.get(random.pick(ring.awake()), key))) {
        return Optional.of(key + " cannot be read");
      }
    }
    StoreScanner walk = new StoreScanner(clientCount(), history, keys);
    do {
      if (!isAnswered(() -> walk.step(random.pick(ring.awake())))) {
        return Optional.of(
            "the final scan of all records did not succeed after the faults had ended");
      }
    } while (!walk.isAtStart());
    return Optional.empty();
  }

  /** Retries a request a few times until it succeeds. */
  private boolean isAnswered(Supplier<Request> ask) {
    long before = context.measured().count(StoreHistory.OK);
    for (int i = 0; i < READ_TRIES && context.measured().count(StoreHistory.OK) == before; i++) {
      Request request = ask.get();
      simulation.runUntil(() -> !request.isOpen(), LAST_ANSWERS);
    }
    return context.measured().count(StoreHistory.OK) > before;
  }

  private Optional<String> checkFinalRead(String key) {
    Read last = lastRead(key);
    // The counter may have expired whatever its last write was; linearizability covers it.
    if (!key.equals(StoreClient.COUNTER) && StoreChecker.isLost(operationsOf(key), last)) {
      context.count(StoreHistory.LOST_WRITES);
      return Optional.of(
          "an acknowledged write of %s is lost: the final read is %s".formatted(key, last));
    }
    return isLimited(last)
        ? Optional.of("key %s still exists after its TTL: %s".formatted(key, last))
        : Optional.empty();
  }

  private Optional<String> checkWatcher() {
    return watcher.flatMap(
        all ->
            keys.stream().flatMap(key -> all.violationOf(key, lastRead(key)).stream()).findFirst());
  }

  private List<Operation> operationsOf(String key) {
    return history.operations().stream().filter(each -> each.key().equals(key)).toList();
  }

  private Read lastRead(String key) {
    return operationsOf(key).stream()
        .filter(operation -> operation.client() == clientCount())
        .flatMap(
            operation ->
                operation.outcome() instanceof Read read ? Stream.of(read) : Stream.empty())
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  private static boolean isLimited(Read read) {
    return read.value().filter(StoreCalls::isLimited).isPresent();
  }
}
