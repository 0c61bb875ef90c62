package io.kringle.workloads.sagas;

import static io.kringle.sim.Results.ifOk;

import io.kringle.KringleSaga;
import io.kringle.RetryPolicy;
import io.kringle.SagaState;
import io.kringle.SagaStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaQueues;
import io.kringle.sagas.protocol.ActionInput;
import io.kringle.sagas.protocol.SagaClient;
import io.kringle.sagas.protocol.Sagas;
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
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Run;
import io.kringle.testkit.history.Operation.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs one simulation of sagas under faults, determined by a random seed. Random nodes start sagas,
 * some twice and some without their plan. Handlers fail or time out, before or after their effect,
 * and an operator retries or skips some stuck sagas. After healing, every saga must reach an end
 * that {@link SagaChecker} accepts.
 */
public final class SagasRun {
  static final WorkloadOption SAGAS =
      new WorkloadOption("--sagas", "The approximate number of sagas per run", 1, 2_000, 60);

  public static final Workload WORKLOAD =
      new Workload(
          "sagas",
          "Run sagas whose steps fail and time out under random faults. Check that each ends with"
              + " all effects, with none, or listed as stuck, and that compensations run in"
              + " reverse order.",
          List.of(WorkloadOption.NODES, WorkloadOption.SECONDS, SAGAS),
          SagaChecker.FIGURES,
          config -> new SagasRun(config).run());

  private static final String NAME = "trip";
  private static final Duration MAX_HEALING = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration OPERATOR_INTERVAL = Duration.ofSeconds(4);
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final Duration MAX_RUN = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration MAX_LATENESS = Duration.ofSeconds(8);
  private static final int CONCURRENCY = 4;
  private static final double IS_REPEATED = 0.3;
  private static final double FAILS = 0.2;
  private static final double FAILS_FOR_GOOD = 0.25;
  private static final double HANGS = 0.25;

  private static final TaskOptions OPTIONS =
      TaskOptions.DEFAULT
          .maxAttempts(SagaChecker.MAX_ATTEMPTS)
          .timeout(TIMEOUT)
          .retryPolicy(RetryPolicy.fixed(MAX_RUN));
  private static final List<PlannedStep> PLAN =
      SagaChecker.STEPS.stream()
          .map(
              step ->
                  PlannedStep.of(
                      step,
                      OPTIONS,
                      Optional.of(OPTIONS).filter(any -> !step.equals(SagaChecker.IRREVERSIBLE))))
          .toList();

  private final RunConfig config;
  private final RunContext context;
  private final SeededRandom random;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final SagaChecker checker;
  private final Set<StackNode> working = new HashSet<>();
  private int started;

  SagasRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    checker = new SagaChecker(context);
    random = context.random();
    StackNodeFactory stack =
        new StackNodeFactory(context.codec(), StackSettings.draw(random).stack(), config.filter());
    harness = new StackHarness(config, context, stack, POLL_INTERVAL);
    ring = harness.ring();
  }

  RunResult run() {
    return harness.run(this::execute);
  }

  private Optional<String> execute() {
    return harness
        .grow()
        .or(this::workUnderFaults)
        .or(() -> harness.within(MAX_HEALING, this::unfinished));
  }

  private Optional<String> workUnderFaults() {
    context.every(POLL_INTERVAL, this::define);
    ring.repeatUntilFaultsEnd(
        config.duration().dividedBy(config.get(SAGAS)), () -> atAnyNode(this::start));
    ring.repeatUntilFaultsEnd(OPERATOR_INTERVAL, () -> atAnyNode(this::operate));
    harness.injectFaults();
    // The operator's last requests must end first, or a stuck saga could still move on.
    return harness.within(MAX_HEALING, harness::unhealed).or(() -> harness.unsettled(MAX_HEALING));
  }

  private void atAnyNode(Consumer<SagaClient> call) {
    if (!ring.awake().isEmpty()) {
      call.accept(ring.anyAwakeNode().layer(Sagas.class).client());
    }
  }

  /** Defines the saga on each new node instance. */
  private void define() {
    for (SimulatedProcess<StackNode> process : ring.active()) {
      StackNode node = process.runningNode();
      if (working.add(node)) {
        Sagas sagas = node.layer(Sagas.class);
        sagas.plan(NAME, PLAN);
        for (PlannedStep step : PLAN) {
          sagas.work(
              SagaQueues.step(NAME, step.name()),
              CONCURRENCY,
              new StepHandler(node, step.name(), false));
          if (step.compensation().isPresent()) {
            sagas.work(
                SagaQueues.compensation(NAME, step.name()),
                CONCURRENCY,
                new StepHandler(node, step.name(), true));
          }
        }
      }
    }
  }

  private void start(SagaClient client) {
    String id = String.valueOf(started > 0 && random.chance(IS_REPEATED) ? started : ++started);
    client.start(
        NAME,
        id,
        Bytes.utf8(id),
        random.chance(0.5) ? PLAN : List.of(),
        ifOk(isNew -> checker.started(id, isNew)));
  }

  private void listStuck(SagaClient client, String after, Consumer<SagaStatus> each) {
    client.list(
        new SagaMessage.ListSagas(NAME, List.of(SagaState.STUCK), after, KringleSaga.MAX_PAGE_SIZE),
        ifOk(
            page -> {
              page.forEach(each);
              if (page.size() == KringleSaga.MAX_PAGE_SIZE) {
                listStuck(client, page.get(page.size() - 1).id(), each);
              }
            }));
  }

  private void operate(SagaClient client) {
    listStuck(
        client,
        "",
        saga -> {
          boolean skips = random.chance(0.5);
          if (skips) {
            checker.skipping(saga.id());
          }
          client.resolve(
              NAME, saga.id(), skips, ifOk(isKnown -> context.count(SagaChecker.RESOLVED)));
        });
  }

  /** Polls the sagas whose end is not checked yet, and describes one if any remain. */
  private Optional<String> unfinished() {
    List<String> open = checker.open();
    atAnyNode(
        client -> listStuck(client, "", saga -> checker.check(saga.id(), Optional.of(saga), true)));
    open.forEach(
        id ->
            atAnyNode(
                client -> client.find(NAME, id, ifOk(found -> checker.check(id, found, false)))));
    return open.stream()
        .findFirst()
        .map(
            id ->
                open.size()
                    + " sagas have no outcome, such as "
                    + id
                    + ": "
                    + checker.progress(id));
  }

  /** Runs a step or a compensation on one node instance, and ignores interrupts. */
  private final class StepHandler implements TaskPerformer {
    private final StackNode node;
    private final String step;
    private final boolean compensates;

    StepHandler(StackNode node, String step, boolean compensates) {
      this.node = node;
      this.step = step;
      this.compensates = compensates;
    }

    @Override
    public void perform(Run run, Consumer<Outcome> done) {
      ActionInput input = ActionInput.decode(run.body().array());
      checker.begun(input, step, compensates);
      boolean hangs = random.chance(HANGS);
      boolean fails = random.chance(FAILS);
      boolean hasEffect = !fails || random.chance(0.5);
      node.after(
          random.between(SOONEST, hangs ? MAX_LATENESS : MAX_RUN),
          () -> {
            boolean isApplied = hasEffect && affect(input.id());
            Outcome outcome =
                isApplied && !fails
                    ? new Outcome.Done(Optional.of(SagaChecker.result(input.id(), step)))
                    : new Outcome.Failed(
                        "bad luck", random.chance(FAILS_FOR_GOOD), Optional.empty());
            node.after(hangs ? TIMEOUT : SOONEST, () -> done.accept(outcome));
          });
    }

    private boolean affect(String id) {
      if (compensates) {
        checker.undo(id, step);
      }
      return compensates || checker.apply(id, step);
    }

    @Override
    public void revoked(Run run) {
      // Like a call to an external system, the attempt may still have its effect.
    }
  }
}
