package io.kringle.sim.lifecycle;

import io.kringle.Kringle;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.Traffic;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sets up a simulated ring, and runs random maintenance tasks on it under load and faults. */
public final class Procedures {
  /** The initial size of the ring. */
  public static final WorkloadOption NODES =
      new WorkloadOption(
          "--nodes", "The initial number of members", Operator.REPLICAS, 12, WorkloadOption.RANDOM);

  /** The length of a run. */
  public static final WorkloadOption COUNT =
      new WorkloadOption("--procedures", "The number of procedures per run", 1, 20, 3);

  static final Figure COMPLETED = Figure.total("procedures", "procedures that were completed");

  /** The figures of the operator and the faults. */
  public static final List<Figure> FIGURES =
      List.of(COMPLETED, Operator.DESTROYED, UnplannedFaults.FAULTS);

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration LULL_INTERVAL = Duration.ofSeconds(10);
  private static final int CLIENTS = 2;
  private static final double HAS_DISKS = 0.6;

  /** Most seeds have the smallest ring, which has no spare node. */
  private static final List<Integer> SIZES = List.of(3, 3, 3, 4, 4, 5);

  private static final Duration WARM_UP = Duration.ofSeconds(10);

  /** The time for which the drivers go on after the last fault. */
  private static final Duration CALM = Duration.ofSeconds(3);

  /** Longer than any operation of a driver takes. */
  private static final Duration COOL_DOWN = Duration.ofSeconds(15);

  private final RunConfig config;
  private final RingContext context;
  private final SeededRandom random;
  private final Fleet fleet;
  private final OperatorTerminal terminal;
  private final Traffic traffic;
  private final UnplannedFaults faults;
  private final Operator operator;

  /** Creates the operator of a ring that is not founded yet. */
  public Procedures(RingContext context, Traffic traffic) {
    this.context = context;
    this.traffic = traffic;
    config = context.config();
    random = context.random();
    fleet = context.fleet();
    terminal = new OperatorTerminal(context, fleet);
    faults = new UnplannedFaults(context, fleet, config.faults());
    operator = new Operator(context, terminal, traffic, faults);
  }

  /** Returns the procedures so far and the latest steps, one per line. */
  public String summary() {
    return terminal.summary();
  }

  /** Blocks until the procedures are over, and the ring is healthy and idle. */
  public void run() {
    begin();
    List<Procedure> all = List.of(Procedure.values());
    // Consecutive seeds begin with each procedure in turn.
    perform(all.get(Math.floorMod(config.seed(), all.size())));
    for (int i = 1; i < config.get(COUNT); i++) {
      perform(random.pick(all));
    }
    end();
  }

  /** Every third seed runs the nodes as pods behind one name. */
  private boolean hasSeedName() {
    return Math.floorMod(config.seed(), 3) == 0;
  }

  private void begin() {
    SimulatedRingBuilder<Kringle> builder = SimulatedRing.builder();
    if (!random.chance(HAS_DISKS)) {
      fleet.dropDisks();
    }
    if (hasSeedName()) {
      builder.withSeedName();
      terminal.headline("the nodes have one unreliable seed name, and new addresses at each start");
    }
    terminal.headline("the nodes have " + (fleet.hasDisks() ? "" : "no ") + "data directories");
    traffic.setInterval(() -> terminal.isInLull() ? LULL_INTERVAL : INTERVAL);
    traffic.begin(builder, Optional.empty());
    int nodes = config.get(NODES);
    operator.install(nodes == WorkloadOption.RANDOM ? random.pick(SIZES) : nodes, CLIENTS);
    traffic.startApplications();
    faults.begin();
    context.sleep(WARM_UP);
  }

  private void perform(Procedure procedure) {
    operator.endCalm();
    operator.awaitOk();
    terminal.headline(procedure.title());
    NodeProcedures nodes = new NodeProcedures(context, random, fleet, operator);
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
          case REBALANCE -> new Rebalancing(context, terminal, operator, faults)::run;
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

  private void end() {
    operator.awaitCalm();
    context.sleep(CALM);
    context.faultsEnd();
    traffic.calmDown();
    context.sleep(COOL_DOWN);
    operator.awaitStatus();
    fleet.all().forEach(operator::awaitReady);
    terminal.await("the members to form one ring", fleet.ring()::isWhole);
    terminal.headline("audit");
  }
}
