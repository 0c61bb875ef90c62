package io.kringle.cli.sim;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Progress;
import io.kringle.sim.Report;
import io.kringle.sim.repair.RepairFault;
import io.kringle.sim.repair.RepairPlan;
import io.kringle.sim.repair.RepairSimulation;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Runs {@code sim repair}, which measures how long a ring takes to recover from one large fault.
 */
@Command(
    name = "repair",
    description = {
      "Form a ring, let it settle for three minutes, then inject one large fault.",
      "crash: half of the nodes vanish. Exits 1 if any lookup fails that starts more "
          + "than a minute after the crash.",
      "split: a network partition divides the ring in half for ten minutes. Exits 1 if"
          + " the halves have not merged into one ring a minute after the partition ends.",
      "crowd: many nodes join at the same moment. Exits 1 if a join is refused.",
      "Also exits 1 if the nodes do not agree on one ring within ten minutes."
    },
    mixinStandardHelpOptions = true)
final class SimRepairCommand extends SimulationCommand<RepairPlan> {

  @Mixin private final NetworkOptions network = new NetworkOptions();

  @Option(
      names = "--fault",
      required = true,
      paramLabel = "crash|split|crowd",
      description = "The fault to inject.")
  private String fault = "";

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes, 2 to 5000. Default: ${DEFAULT-VALUE}.")
  private int nodes = RepairPlan.DEFAULT_NODES;

  @Option(
      names = "--crowd",
      paramLabel = "C",
      description = "The number of nodes that join with --fault crowd, 1 to 5000. Default: 100.")
  private @Nullable Integer crowd;

  @Override
  RepairPlan prepare() {
    RepairFault kind =
        Arrays.stream(RepairFault.values())
            .filter(each -> each.toString().equals(fault))
            .findFirst()
            .orElseThrow(
                () -> CommandFailure.usage("--fault must be crash, split or crowd, was " + fault));
    if (crowd != null && kind != RepairFault.CROWD) {
      throw CommandFailure.usage("the option --crowd requires --fault crowd");
    }
    int size = crowd == null ? RepairPlan.DEFAULT_CROWD : crowd;
    return new RepairPlan(kind, nodes, size, network.seed, network.latencies());
  }

  @Override
  boolean run(RepairPlan plan, Report report) throws IOException {
    RepairSimulation simulation = new RepairSimulation(plan);
    phase("joined", nodes, simulation::form);
    Progress elapsed = Progress.of("virtual seconds");
    Optional<String> violation = simulation.repair(report, elapsed);
    elapsed.finish();
    return conclude(violation);
  }

  /** Returns whether the target was met. If it was not, prints how to repeat the run. */
  boolean conclude(Optional<String> violation) {
    violation.ifPresent(any -> print("To repeat the run: " + commandLine()));
    return violation.isEmpty();
  }
}
