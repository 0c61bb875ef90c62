package io.kringle.workloads.sagas;

import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.RetryPolicy;
import io.kringle.SagaContext;
import io.kringle.SagaDefinition;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs sagas in a simulation. Random nodes start them, some twice and some without their
 * definition. Handlers fail or time out, before or after their effect, and an operator retries or
 * skips some stuck sagas. Every saga must reach an end that {@link SagaChecker} accepts.
 */
public final class SagasDriver implements Driver {
  static final WorkloadOption SAGAS =
      new WorkloadOption("--sagas", "The approximate number of sagas per run", 1, 2_000, 60);

  private static final Figure STARTED = Figure.total("sagas", "acknowledged sagas");

  public static final Provider PROVIDER = new Provider(STARTED, SagasDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "sagas",
          "Run sagas whose steps fail and time out under random faults. Check that each ends with"
              + " all effects, with none, or listed as stuck, and that compensations run in reverse"
              + " order.",
          WorkloadOption.ofFaultyRing(SAGAS),
          SagaChecker.FIGURES,
          Run.of(PROVIDER)::run);

  private static final String NAME = "trip";
  private static final Duration OPERATOR_INTERVAL = Duration.ofSeconds(4);
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_RUN = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration MAX_LATENESS = Duration.ofSeconds(8);

  /** Keeps some sagas unfinished during any procedure of the operator. */
  private static final Duration LONG_RETRY_DELAY = Duration.ofSeconds(10);

  private static final int CONCURRENCY = 4;
  private static final double IS_REPEATED = 0.3;
  private static final double FAILS = 0.2;
  private static final double FAILS_FOR_GOOD = 0.25;
  private static final double HANGS = 0.25;
  private static final double HAS_LOW_QUOTA = 0.3;
  private static final int LOW_QUOTA = 6;

  private static final int RETAINED = 5;

  private final RingContext context;
  private final SeededRandom random;
  private final SagaChecker checker;
  private final Set<Application> workers = new HashSet<>();
  private final boolean hasLowQuota;
  private int started;
  private long nextOperationNanos;

  private SagasDriver(RingContext context) {
    this.context = context;
    random = context.random();
    checker = new SagaChecker(context);
    hasLowQuota = !context.isLight() && random.chance(HAS_LOW_QUOTA);
  }

  /** Most finished sagas leave the leader's index. */
  @Override
  public Map<String, Object> settings() {
    return hasLowQuota
        ? Map.of("sagas.max-retained", RETAINED, "sagas.max-unfinished", LOW_QUOTA)
        : Map.of("sagas.max-retained", RETAINED);
  }

  private static KringleSaga<String> saga(Application node) {
    return node.kringle().sagas().saga(NAME, String.class);
  }

  @Override
  public boolean blocksIn(String handler) {
    return handler.startsWith("queue '") && handler.endsWith("/" + NAME + "'");
  }

  @Override
  public Duration interval() {
    return context.config().duration().dividedBy(context.config().get(SAGAS));
  }

  /** Only some nodes run the steps, because each polls a queue for every step. */
  private void ensureWorkers(Application node) {
    workers.removeIf(worker -> !worker.isRunning());
    if (workers.size() < (context.isLight() ? 2 : 4) && workers.add(node)) {
      define(node);
    }
  }

  private void define(Application node) {
    SagaDefinition<String> plan = node.kringle().sagas().define(NAME, String.class);
    for (String step : SagaChecker.STEPS) {
      plan =
          withOptions(
              plan.stepWithResult(
                  step, (input, action) -> perform(node, input, action, step, false)));
      if (!step.equals(SagaChecker.IRREVERSIBLE)) {
        plan =
            withOptions(
                plan.compensate((input, action) -> perform(node, input, action, step, true)));
      }
    }
    var _ = plan.register();
  }

  private SagaDefinition<String> withOptions(SagaDefinition<String> plan) {
    return plan.maxAttempts(SagaChecker.MAX_ATTEMPTS)
        .timeout(TIMEOUT)
        .retryPolicy(RetryPolicy.fixed(context.hasOperator() ? LONG_RETRY_DELAY : MAX_RUN))
        .concurrency(CONCURRENCY);
  }

  /** Like a call to an external system, an attempt may have its effect after it was interrupted. */
  private String perform(
      Application node, String input, SagaContext action, String step, boolean compensates) {
    String id = action.id();
    DerivedHeaders.check(context, id, action.headers());
    checker.begun(input, action, step, compensates);
    boolean hangs = random.chance(HANGS);
    boolean fails = random.chance(FAILS);
    boolean hasEffect = !fails || random.chance(0.5);
    Duration delay = random.between(SOONEST, hangs ? MAX_LATENESS : MAX_RUN);
    AtomicBoolean isApplied = new AtomicBoolean();
    node.after(delay, () -> isApplied.set(hasEffect && affect(id, step, compensates)));
    node.kringle().clock().sleep(delay.plus(hangs ? TIMEOUT : SOONEST));
    if (fails || !isApplied.get()) {
      throw random.chance(FAILS_FOR_GOOD)
          ? new NonRetryableException("sold out")
          : new IllegalStateException("bad luck");
    }
    return SagaChecker.result(id, step);
  }

  private boolean affect(String id, String step, boolean compensates) {
    if (compensates) {
      checker.undo(id, step);
    }
    return compensates || checker.apply(id, step);
  }

  @Override
  public void act(Application node) {
    ensureWorkers(node);
    if (context.haveFaultsEnded() || (context.isLight() && random.chance(0.8))) {
      return;
    }
    String id =
        String.valueOf(started > 0 && random.chance(IS_REPEATED) ? repeatedId() : ++started);
    context.follow(
        node,
        "the start of a saga",
        saga(node).start(id, id, DerivedHeaders.of(id)),
        isNew -> {
          checker.started(id, isNew);
          context.count(STARTED, isNew ? 1 : 0);
        },
        failure ->
            context.count(
                SagaChecker.REFUSED,
                String.valueOf(failure.getMessage()).contains("sagas.max-unfinished") ? 1 : 0));
    if (checker.isAcknowledged(id)) {
      context.follow(
          node,
          "a start with another input",
          saga(node).start(id, "other"),
          isNew -> checker.reused(id));
    }
    if (context.now() >= nextOperationNanos) {
      nextOperationNanos = context.now() + OPERATOR_INTERVAL.toNanos();
      listStuck(node, "", stuck -> resolve(node, stuck.id()));
    }
  }

  private int repeatedId() {
    return random.chance(0.5) ? started : random.between(1, started);
  }

  private void listStuck(Application node, String after, Consumer<SagaStatus> each) {
    context.follow(
        node,
        "a list of sagas",
        saga(node).list(EnumSet.of(SagaState.STUCK), after, KringleSaga.MAX_PAGE_SIZE),
        page -> {
          page.forEach(each);
          if (page.size() == KringleSaga.MAX_PAGE_SIZE) {
            listStuck(node, page.getLast().id(), each);
          }
        });
  }

  private void resolve(Application node, String id) {
    boolean skips = random.chance(0.5);
    if (skips) {
      checker.skipping(id);
    }
    context.follow(
        node,
        "the resolution of a saga",
        skips ? saga(node).skip(id) : saga(node).retry(id),
        isKnown -> context.count(SagaChecker.RESOLVED));
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    checker.restoredFrom(backupNanos, IntStream.rangeClosed(1, started).mapToObj(String::valueOf));
  }

  @Override
  public void audit() {
    context.complete(this::unfinished);
  }

  /** Polls the sagas whose end is not checked yet, and describes one if any remain. */
  private Optional<String> unfinished(Application node) {
    ensureWorkers(node);
    List<String> open = checker.open();
    listStuck(node, "", stuck -> checker.check(stuck.id(), Optional.of(stuck), true));
    open.forEach(
        id -> context.onSuccess(saga(node).find(id), found -> checker.check(id, found, false)));
    return open.stream()
        .findFirst()
        .map(id ->
            "%s sagas have no outcome, such as %s: %s"
                .formatted(open.size(), id, checker.progress(id)));
  }
}
