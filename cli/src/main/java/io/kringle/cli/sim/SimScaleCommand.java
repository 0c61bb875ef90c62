package io.kringle.cli.sim;

import io.kringle.cli.support.Progress;
import io.kringle.sim.Report;
import io.kringle.workloads.scale.ScalePlan;
import io.kringle.workloads.scale.ScaleSimulation;
import io.kringle.workloads.scale.WorkKind;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code sim scale}, which measures what a complete node costs in a large ring. */
@Command(
    name = "scale",
    description = {
      "Run complete nodes that all do the same work while some are replaced, and measure the"
          + " messages, connections and state of the mean and the busiest node.",
      "Exits 1 if acknowledged data is lost, or if an operation fails although none of its replicas"
          + " has just departed."
    },
    mixinStandardHelpOptions = true)
final class SimScaleCommand extends SimulationCommand<ScaleSimulation> {
  @Option(
      names = "--nodes",
      required = true,
      paramLabel = "N",
      description = "The number of nodes, 5 to 10000.")
  private int nodes;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The seed of every random choice. Default: ${DEFAULT-VALUE}.")
  private long seed = 1;

  @Option(
      names = "--duration",
      paramLabel = "D",
      defaultValue = "60s",
      description =
          "The virtual time that is measured, after a warm-up. Default: ${DEFAULT-VALUE}.")
  private Duration duration = Duration.ZERO;

  @Option(
      names = "--churn",
      paramLabel = "PERCENT",
      description =
          "The percentage of the nodes that are replaced in each minute, 0 to 20. Default:"
              + " ${DEFAULT-VALUE}.")
  private double churn = 1;

  @Option(
      names = "--max-connections",
      paramLabel = "N",
      description =
          "The setting transport.max-connections of every node. Default: ${DEFAULT-VALUE}.")
  private int maxConnections = 1024;

  @Option(
      names = "--work",
      paramLabel = "KIND",
      split = ",",
      description =
          "The kinds of work, separated by commas: ${COMPLETION-CANDIDATES}. Default: all.")
  private List<WorkKind> work = List.of(WorkKind.values());

  @Override
  ScaleSimulation prepare() {
    return new ScaleSimulation(new ScalePlan(nodes, seed, duration, churn, maxConnections, work));
  }

  @Override
  boolean run(ScaleSimulation simulation, Report report) {
    phase("joined", nodes, simulation::form);
    try (Progress progress = Progress.of("seconds of opening watches")) {
      simulation.prepare(progress);
    }
    phase("seconds of work", simulation.workSeconds(), simulation::work);
    try (Progress progress = Progress.of("seconds of audit")) {
      simulation.audit(progress);
    }
    List<String> unexplained = simulation.describe(report);
    unexplained.forEach(failure -> spec.commandLine().getErr().println("Unexplained: " + failure));
    return unexplained.isEmpty();
  }
}
