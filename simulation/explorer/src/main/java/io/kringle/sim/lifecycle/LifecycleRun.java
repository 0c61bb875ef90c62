package io.kringle.sim.lifecycle;

import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs one seed: installs a ring, carries out some procedures under traffic and faults, and then
 * audits all data.
 */
public final class LifecycleRun {
  static final WorkloadOption NODES =
      new WorkloadOption(
          "--nodes", "The initial number of members", Operator.REPLICAS, 12, WorkloadOption.RANDOM);
  static final WorkloadOption PROCEDURES =
      new WorkloadOption("--procedures", "The number of procedures per run", 1, 20, 3);
  static final Figure COMPLETED = Figure.total("procedures", "procedures that were completed");

  private static final int CLIENTS = 2;
  private static final double HAS_DISKS = 0.6;

  /** Most seeds have the smallest ring, which has no spare node. */
  private static final List<Integer> SIZES = List.of(3, 3, 3, 4, 4, 5);

  private static final Duration WARM_UP = Duration.ofSeconds(20);

  /** Longer than any operation of an activity takes. */
  private static final Duration COOL_DOWN = Duration.ofSeconds(15);

  private final RunConfig config;
  private final LifecycleContext context;
  private final SeededRandom random;
  private final Fleet fleet;
  private final OperatorTerminal terminal;
  private final Traffic traffic;
  private final UnplannedFaults faults;
  private final Operator operator;

  LifecycleRun(RunConfig config, List<Activity.Provider> providers) {
    this.config = config;
    context = new LifecycleContext(config.newContext());
    random = context.random();
    List<Activity> activities =
        providers.stream().map(each -> each.factory().apply(context)).toList();
    Map<String, Object> settings = new TreeMap<>();
    activities.forEach(activity -> settings.putAll(activity.settings()));
    fleet =
        new Fleet(
            context,
            random.chance(HAS_DISKS),
            hasSeedName(),
            settings,
            node -> activities.forEach(activity -> activity.install(node)));
    terminal = new OperatorTerminal(context, fleet);
    traffic = new Traffic(context, fleet, terminal, activities);
    faults = new UnplannedFaults(context, fleet, config.faults());
    operator = new Operator(context, fleet, terminal, traffic, faults);
  }

  /** Returns the workload that checks these activities; see {@link Activity}. */
  public static Workload workload(List<Activity.Provider> providers) {
    List<Figure> figures =
        new ArrayList<>(List.of(COMPLETED, Operator.DESTROYED, UnplannedFaults.FAULTS));
    providers.forEach(provider -> figures.add(provider.figure()));
    figures.add(Figure.MESSAGES);
    return new Workload(
        "lifecycle",
        "Run all features while an operator restarts, replaces, scales, rebalances, backs up and"
            + " restores the ring, and waits only for readiness and status. Check that nothing"
            + " acknowledged is lost, that there is one ring, that no lease has two holders, that"
            + " no version is issued twice, and that any one node can be lost whenever status says"
            + " ok. Of the faults, it injects crash, disk-loss, pause, drift, loss, duplication,"
            + " reordering, partition and slow-disk.",
        List.of(NODES, PROCEDURES),
        figures,
        config -> new LifecycleRun(config, providers).run());
  }

  RunResult run() {
    context.check(this::execute);
    return RunResult.of(context).withDetails(terminal.summary());
  }

  private Optional<String> execute() {
    try {
      begin();
      List<Procedure> all = List.of(Procedure.values());
      // Consecutive seeds begin with each procedure in turn.
      perform(all.get(Math.floorMod(config.seed(), all.size())));
      for (int i = 1; i < config.get(PROCEDURES); i++) {
        perform(random.pick(all));
      }
      end();
      return context.violation();
    } catch (OperatorTerminal.Abort abort) {
      return Optional.of(String.valueOf(abort.getMessage()));
    }
  }

  /** Every third seed runs the nodes as pods behind one name. */
  private boolean hasSeedName() {
    return Math.floorMod(config.seed(), 3) == 0;
  }

  private void begin() {
    if (hasSeedName()) {
      terminal.headline("the nodes have one unreliable seed name, and new addresses at each start");
    }
    terminal.headline("the nodes have " + (fleet.hasDisks() ? "" : "no ") + "data directories");
    traffic.begin();
    int nodes = config.get(NODES);
    operator.install(nodes == WorkloadOption.RANDOM ? random.pick(SIZES) : nodes, CLIENTS);
    traffic.startApplications();
    faults.begin();
    terminal.sleep(WARM_UP);
  }

  private void perform(Procedure procedure) {
    operator.endCalm();
    operator.awaitOk();
    terminal.headline(procedure.title());
    NodeProcedures nodes = new NodeProcedures(random, fleet, terminal, operator);
    BackupProcedures backups = new BackupProcedures(context, fleet, terminal, operator, traffic);
    Runnable steps =
        switch (procedure) {
          case ROLLING_RESTART -> nodes::rollingRestart;
          case UPDATE_IN_PLACE -> nodes::updateInPlace;
          case UPDATE_WITH_EXTRA_NODE -> nodes::updateWithExtraNode;
          case REPLACE_DISKS -> nodes::replaceDisks;
          case REPLACE_WITH_EXTRA_NODE -> nodes::replaceWithExtraNode;
          case REPLACE_WITHOUT_EXTRA_NODE -> nodes::replaceWithoutExtraNode;
          case SCALE -> nodes::scale;
          case LEAVE_AND_RETURN -> nodes::leaveAndReturn;
          case REBALANCE -> new Rebalancing(context, fleet, terminal, operator, faults)::run;
          case CLOCK_JUMP -> new ClockJump(context, fleet, terminal, operator)::run;
          case RESTORE -> backups::restore;
          case CHANGE_REPLICAS -> new ReplicaChange(context, fleet, terminal, operator)::run;
          case MERGE -> backups::merge;
          case FULL_DISKS -> new DiskAccidents(context, fleet, terminal, operator)::fullDisks;
          case SLOW_DISK -> new DiskAccidents(context, fleet, terminal, operator)::slowDisk;
        };
    steps.run();
    context.count(COMPLETED);
  }

  private void closeRing() {
    try {
      fleet.ring().close();
    } catch (AssertionError broken) {
      context.fail(String.valueOf(broken.getMessage()));
    }
  }

  private void end() {
    operator.awaitCalm();
    terminal.sleep(COOL_DOWN);
    traffic.calmDown();
    terminal.sleep(COOL_DOWN);
    terminal.headline("audit");
    terminal.complete("all data", node -> traffic.pending(activity -> activity.audit(node)));
    operator.awaitStatus();
    fleet.all().forEach(operator::awaitReady);
    terminal.await("the members to form one ring", fleet.ring()::isWhole);
    traffic.activities().forEach(Activity::check);
    closeRing();
  }
}
