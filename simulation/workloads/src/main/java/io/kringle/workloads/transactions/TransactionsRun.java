package io.kringle.workloads.transactions;

import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.store.runtime.StoreLayer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs one simulation of transactions under faults, determined by a random seed.
 *
 * <ol>
 *   <li>The ring forms without faults, and the bank opens.
 *   <li>Clients use {@link ListAppend} and the {@link Bank} at random nodes, during the faults and
 *       until the ring has healed.
 *   <li>Every call ends, and all intents disappear although no request touches their keys.
 *   <li>Every key is read again. The history is checked even if an earlier phase failed.
 * </ol>
 */
public final class TransactionsRun {
  static final WorkloadOption CLIENTS =
      new WorkloadOption("--clients", "The number of concurrent clients", 1, 100, 10);
  static final WorkloadOption LISTS =
      new WorkloadOption("--lists", "The number of lists that are in use at a time", 1, 100, 5);

  static final Figure CONFLICTS = Figure.total("conflicts", "attempts that ended in a conflict");
  static final Figure RECOVERED =
      Figure.total("recovered", "abandoned transactions that a leader finished or aborted");

  public static final Workload WORKLOAD =
      new Workload(
          "transactions",
          "Run transactions that append to lists and transfer money, mixed with operations on"
              + " single keys, under random faults. Check that the history is strictly"
              + " serializable, that no money is lost, and that no key stays blocked.",
          List.of(
              WorkloadOption.NODES,
              WorkloadOption.CLIENT_NODES,
              WorkloadOption.SECONDS,
              CLIENTS,
              LISTS),
          List.of(
              Call.OK,
              Call.ABORTED,
              Call.UNKNOWN,
              Bank.TRANSFERS,
              Bank.AUDITS,
              CONFLICTS,
              RECOVERED,
              Figure.MESSAGES),
          true,
          config -> new TransactionsRun(config).run());

  private static final Duration MAX_HEALING = Duration.ofMinutes(2);

  /** Longer than any call takes. */
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(90);

  /** The time for which an abandoned transaction may block its keys in a healthy ring. */
  private static final Duration MAX_BLOCKING = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration MIN_REST = Duration.ofMillis(10);
  private static final Duration MAX_REST = Duration.ofMillis(500);
  private static final double BANK_SHARE = 0.3;
  private static final int TRIES = 10;

  /** In the other runs, each node is in its own zone. */
  private static final int ZONED_INTERVAL = 4;

  private final RunConfig config;
  private final RunContext context;
  private final SeededRandom random;
  private final StackSettings settings;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final ListAppend lists;
  private final Bank bank;
  private final List<StackNode> instances = new ArrayList<>();

  /** The latest call of each client. */
  private final Map<Integer, Call> calls = new HashMap<>();

  private boolean isStopped;

  TransactionsRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    random = context.random();
    settings = StackSettings.draw(random);
    StackNodeFactory stack =
        new StackNodeFactory(context.codec(), settings.stack(), config.filter());
    if (config.seed() % ZONED_INTERVAL == ZONED_INTERVAL - 1) {
      stack.setZones(random.between(2, 4));
    }
    stack.onAssembled(instances::add);
    harness = new StackHarness(config, context, stack, POLL_INTERVAL);
    ring = harness.ring();
    lists = new ListAppend(random, config.get(LISTS));
    bank = new Bank(context);
  }

  RunResult run() {
    return harness.run(this::execute).withHistory(new ElleHistory(config.seed(), lists.history()));
  }

  private Optional<String> execute() {
    context.log(settings.toString());
    Optional<String> unfinished =
        harness
            .grow()
            .or(harness::addClients)
            .or(() -> succeed("the opening of the bank", bank::open))
            .or(this::serveUnderFaults)
            .or(() -> harness.within(MAX_BLOCKING, this::blockedKey))
            .or(this::readAll);
    for (StackNode node : instances) {
      context.count(CONFLICTS, node.layer(StoreLayer.class).store().transactions.conflicts());
      context.count(RECOVERED, node.records().transactions().recovered());
    }
    return ListChecker.violation(lists.history(), unfinished.isEmpty()).or(() -> unfinished);
  }

  private Optional<String> serveUnderFaults() {
    IntStream.range(0, config.get(CLIENTS)).forEach(this::rest);
    harness.injectFaults();
    Optional<String> torn = harness.within(MAX_HEALING, ring::disagreement);
    isStopped = true;
    return torn.or(() -> harness.within(LAST_ANSWERS, this::openCall))
        .or(() -> harness.within(MAX_HEALING, harness::unhealed));
  }

  private void rest(int client) {
    context.after(random.between(MIN_REST, MAX_REST), () -> act(client));
  }

  private void act(int client) {
    if (isStopped) {
      return;
    }
    Call last = calls.get(client);
    if ((last == null || !last.isOpen()) && !ring.callers().isEmpty()) {
      Call call = new Call(context, random.pick(ring.callers()));
      calls.put(client, call);
      if (random.chance(BANK_SHARE)) {
        bank.act(call);
      } else {
        lists.act(call);
      }
    }
    rest(client);
  }

  private Optional<String> openCall() {
    return calls.values().stream()
        .filter(Call::isOpen)
        .findAny()
        .map(any -> "a call has not ended");
  }

  /** Looks into the storage, because a request would remind the leader of an intent. */
  private Optional<String> blockedKey() {
    for (SimulatedProcess<StackNode> process : ring.active()) {
      StackNode node = process.runningNode();
      for (ArcStatus arc : node.arcs()) {
        for (ArcStorage.StoredRecord stored : node.recordsOf(arc.arc())) {
          if (RecordChecksum.open(context.codec(), stored.record()).orElse(null)
                  instanceof StoredState state
              && state.intent().isPresent()) {
            return Optional.of(
                "%s is blocked on %s by %s".formatted(stored.key(), process, state.intent().get()));
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> readAll() {
    Stream<Consumer<Call>> reads =
        IntStream.range(0, lists.lists()).mapToObj(key -> call -> lists.get(call, key));
    for (Consumer<Call> each : Stream.concat(reads, bank.finalCalls().stream()).toList()) {
      Optional<String> failure = succeed("a call after the faults", each);
      if (failure.isPresent()) {
        return failure;
      }
    }
    return Optional.empty();
  }

  /** Repeats a call a few times until it succeeds, and returns a violation if it never does. */
  private Optional<String> succeed(String name, Consumer<Call> start) {
    for (int i = 0; i < TRIES; i++) {
      Call call = new Call(context, random.pick(ring.awake()));
      start.accept(call);
      context.simulation().runUntil(() -> !call.isOpen(), LAST_ANSWERS);
      if (call.hasSucceeded()) {
        return Optional.empty();
      }
    }
    return Optional.of("%s has failed %d times".formatted(name, TRIES));
  }
}
