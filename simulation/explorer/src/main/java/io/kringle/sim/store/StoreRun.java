package io.kringle.sim.store;

import io.kringle.ring.Codec;
import io.kringle.sim.ExploreNetwork;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulationLog;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.store.StoreHistory.Request;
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

  private final StorePlan plan;
  private final StackSettings settings;
  private final RunContext context;
  private final Simulation simulation;
  private final SeededRandom random;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final StoreHistory history;
  private final List<String> keys;
  private final Optional<StoreWatcher> watcher;
  private int lostWrites;

  /**
   * A run that has not begun.
   *
   * @param codec of all messages
   * @param filter what stands between the nodes and the world
   */
  StoreRun(long seed, StorePlan plan, Codec codec, WorldFilter filter) {
    this.plan = plan;
    random = new SeededRandom(seed);
    simulation = ExploreNetwork.of(seed, codec);
    context = new RunContext(simulation, random, filter, new SimulationLog(simulation));
    settings = StackSettings.draw(random);
    StackNodeFactory stack = new StackNodeFactory(codec, settings.stack(), filter, node -> {});
    harness = new StackHarness(context, stack, plan.seeds().nodes(), POLL_INTERVAL);
    ring = harness.ring();
    history = new StoreHistory(simulation::now);
    keys = IntStream.range(0, plan.keys()).mapToObj(number -> "key " + number).toList();
    boolean isWatched = seed % WATCHED_INTERVAL == 0;
    watcher = isWatched ? Optional.of(new StoreWatcher(context, ring)) : Optional.empty();
  }

  /** Runs it to its end. */
  StoreOutcome run() {
    Optional<String> violation = harness.check(this::execute);
    return new StoreOutcome(
        simulation.seed(),
        violation,
        lostWrites,
        history.counts(),
        simulation.messages(),
        Duration.ofNanos(simulation.now()),
        simulation.traceHash(),
        context.log().lines());
  }

  /** What was asked and answered, once it has run. */
  List<Operation> operations() {
    return history.operations();
  }

  private Optional<String> execute() {
    context.log().add(settings.toString());
    Optional<String> unhealed =
        harness
            .grow(plan.seeds().nodes())
            .or(this::serveUnderFaults)
            .or(this::readAll)
            .or(() -> harness.within(MAX_HEALING, this::checkWatcher));
    return check().or(() -> unhealed);
  }

  private Optional<String> serveUnderFaults() {
    List<StoreClient> clients = new ArrayList<>();
    for (int i = 0; i < plan.clients(); i++) {
      clients.add(new StoreClient(i, context, ring, keys, settings.longestRest(), history));
    }
    clients.forEach(StoreClient::begin);
    watcher.ifPresent(StoreWatcher::begin);
    poll();
    harness.injectFaults(plan.seeds().faults(), plan.seeds().duration());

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
      simulation.run(plan.seeds().duration());
      unread = readOnce();
    }
    return unread.or(() -> keys.stream().flatMap(key -> checkFinalRead(key).stream()).findFirst());
  }

  private Optional<String> readOnce() {
    StoreCalls reader = new StoreCalls(plan.clients(), history);
    for (String key : keys) {
      if (!isAnswered(() -> reader.get(random.pick(ring.awake()), key))) {
        return Optional.of(key + " cannot be read");
      }
    }
    StoreScanner walk = new StoreScanner(plan.clients(), history, keys);
    do {
      if (!isAnswered(() -> walk.step(random.pick(ring.awake()), keys.size()))) {
        return Optional.of("no node can walk over all records");
      }
    } while (!walk.isAtStart());
    return Optional.empty();
  }

  /** Asks until there is an answer, some times. */
  private boolean isAnswered(Supplier<Request> ask) {
    long before = history.counts().ok();
    for (int i = 0; i < READ_TRIES && history.counts().ok() == before; i++) {
      Request request = ask.get();
      simulation.runUntil(() -> !request.isOpen(), LAST_ANSWERS);
    }
    return history.counts().ok() > before;
  }

  /** What is wrong with what was read of a key in the end. */
  private Optional<String> checkFinalRead(String key) {
    Read last = lastRead(key);
    if (StoreChecker.isLost(operationsOf(key), last)) {
      lostWrites++;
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
        .filter(operation -> operation.client() == plan.clients())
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
