package io.kringle.store.sim;

import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.workload.Measurements;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.store.sim.StoreHistory.Request;
import io.kringle.testkit.Simulation;
import io.kringle.testkit.history.Operation;
import io.kringle.testkit.history.Operation.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seed: a ring forms, clients read and write a few keys of it under faults, and what they were
 * told has to be what one register for each key could have told them.
 *
 * <ol>
 *   <li>Growth, without faults.
 *   <li>Clients begin, and then the faults; {@link StackNodeFactory} says what these leave alone.
 *   <li>Healing: within {@link #MAX_HEALING} the nodes are one ring, and of each arc all replicas
 *       are equal, led by one, and no replica is left without an arc. Clients stop in between, and
 *       each has its last answer.
 *   <li>Every key is read once more, when no value of a limited time to live may be left. Whether
 *       all that went well or not, the history is checked.
 *   <li>In every seventh run a client has watched all records meanwhile, and is to know them now.
 * </ol>
 */
final class StoreRun {
  static final WorkloadOption CLIENTS =
      new WorkloadOption("--clients", "The number of concurrent clients", 1, 100, 5);
  static final WorkloadOption KEYS =
      new WorkloadOption("--keys", "The number of keys that the clients share", 1, 1_000, 3);

  /** How long the ring, and then the replicas, have to be as they should be. */
  static final Duration MAX_HEALING = Duration.ofMinutes(2);

  /** Longer than any operation goes on. */
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(90);

  private static final Duration CALM = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int READ_TRIES = 10;

  /** Watches send messages of their own, so that there are runs without as well. */
  private static final int WATCHED_INTERVAL = 7;

  /** Longer than any time to live, by whatever clock. */
  private static final Duration LAST_EXPIRY = StoreClient.MAX_TTL.multipliedBy(2);

  private final RunConfig config;
  private final StackSettings settings;
  private final RunContext context;
  private final Simulation simulation;
  private final SeededRandom random;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final StoreHistory history;
  private final List<String> keys;
  private final Optional<StoreWatcher> watcher;
  private final Measurements measured = new Measurements();

  StoreRun(RunConfig config) {
    this.config = config;
    Codec codec = new KryoCodec(Schemas.all());
    context = config.newContext(codec);
    simulation = context.simulation();
    random = context.random();
    settings = StackSettings.draw(random);
    StackNodeFactory stack =
        new StackNodeFactory(codec, settings.stack(), config.filter(), node -> {});
    harness = new StackHarness(context, stack, config.nodes(), POLL_INTERVAL);
    ring = harness.ring();
    history = new StoreHistory(simulation::now, measured);
    keys = IntStream.range(0, config.get(KEYS)).mapToObj(number -> "key " + number).toList();
    boolean isWatched = config.seed() % WATCHED_INTERVAL == 0;
    watcher = isWatched ? Optional.of(new StoreWatcher(context, ring)) : Optional.empty();
  }

  RunResult run() {
    return RunResult.of(context, harness.check(this::execute), measured)
        .withHistory(history.operations());
  }

  private Optional<String> execute() {
    context.log().add(settings.toString());
    Optional<String> unhealed =
        harness
            .grow(config.nodes())
            .or(this::serveUnderFaults)
            .or(this::readAll)
            .or(() -> harness.within(MAX_HEALING, this::checkWatcher));
    return check().or(() -> unhealed);
  }

  private Optional<String> serveUnderFaults() {
    List<StoreClient> clients = new ArrayList<>();
    for (int i = 0; i < config.get(CLIENTS); i++) {
      clients.add(new StoreClient(i, context, ring, keys, settings.longestRest(), history));
    }
    clients.forEach(StoreClient::begin);
    watcher.ifPresent(StoreWatcher::begin);
    poll();
    harness.injectFaults(config.faults(), config.duration());

    Optional<String> torn = harness.within(MAX_HEALING, ring::disagreement);
    simulation.run(CALM);
    clients.forEach(StoreClient::stop);
    simulation.runUntil(history::isAllAnswered, LAST_ANSWERS);
    return torn.or(
        () ->
            history.isAllAnswered()
                ? harness.within(MAX_HEALING, harness::unhealed)
                : Optional.of("a client never got an answer"));
  }

  private void poll() {
    if (!history.isAllAnswered()) {
      history.poll(harness.areWithinReach());
    }
    simulation.at(POLL_INTERVAL, this::poll);
  }

  // ---- the verdict

  /** Reads as a new client: every key, and then all of them by a walk. */
  private Optional<String> readAll() {
    simulation.run(LAST_EXPIRY);
    Optional<String> unread = readOnce();
    if (unread.isEmpty() && keys.stream().anyMatch(key -> isLimited(lastRead(key)))) {
      // Where arcs were merged, time went on from the earlier clock of both. That stood still while
      // all members of its arc were down, which is no longer than faults lasted.
      simulation.run(config.duration());
      unread = readOnce();
    }
    return unread.or(() -> keys.stream().flatMap(key -> checkFinalRead(key).stream()).findFirst());
  }

  private Optional<String> readOnce() {
    StoreCalls reader = new StoreCalls(config.get(CLIENTS), history);
    for (String key : keys) {
      if (!isAnswered(() -> reader.get(random.pick(ring.awake()), key))) {
        return Optional.of(key + " cannot be read");
      }
    }
    StoreScanner walk = new StoreScanner(config.get(CLIENTS), history, keys);
    do {
      if (!isAnswered(() -> walk.step(random.pick(ring.awake()), keys.size()))) {
        return Optional.of("no node can walk over all records");
      }
    } while (!walk.isAtStart());
    return Optional.empty();
  }

  /** Asks until there is an answer, some times. */
  private boolean isAnswered(Supplier<Request> ask) {
    long before = measured.count(StoreHistory.OK);
    for (int i = 0; i < READ_TRIES && measured.count(StoreHistory.OK) == before; i++) {
      Request request = ask.get();
      simulation.runUntil(() -> !request.isOpen(), LAST_ANSWERS);
    }
    return measured.count(StoreHistory.OK) > before;
  }

  /** What is wrong with what was read of a key in the end. */
  private Optional<String> checkFinalRead(String key) {
    Read last = lastRead(key);
    if (StoreChecker.isLost(operationsOf(key), last)) {
      measured.add(StoreHistory.LOST_WRITES, 1);
      return Optional.of(
          "an acknowledged write of %s is lost: in the end there is %s".formatted(key, last));
    }
    return isLimited(last)
        ? Optional.of("%s outlives its time: %s".formatted(key, last))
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

  /** What the client that came in the end has read last. */
  private Read lastRead(String key) {
    return operationsOf(key).stream()
        .filter(operation -> operation.client() == config.get(CLIENTS))
        .flatMap(
            operation ->
                operation.outcome() instanceof Read read ? Stream.of(read) : Stream.empty())
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  private static boolean isLimited(Read read) {
    return read.value().filter(StoreCalls::isLimited).isPresent();
  }

  private Optional<String> check() {
    history.close();
    return history.violation().or(() -> StoreChecker.contradiction(history.operations()));
  }
}
