package io.kringle.cli.sim;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Progress;
import io.kringle.sim.repair.RepairFault;
import io.kringle.sim.repair.RepairFigures;
import io.kringle.sim.repair.RepairPlan;
import io.kringle.sim.repair.RepairReport;
import io.kringle.sim.repair.RepairSimulation;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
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
            .filter(each -> name(each).equals(fault))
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
  boolean run(RepairPlan plan, SimReport report) throws IOException {
    RepairSimulation simulation = new RepairSimulation(plan);
    phase("joined", nodes, simulation::form);
    Progress elapsed = Progress.of("virtual seconds");
    RepairReport result = simulation.repair(elapsed);
    elapsed.finish();
    return describe(result, report);
  }

  /** Adds the figures to the report, and returns whether the target was met. */
  boolean describe(RepairReport result, SimReport report) {
    RepairPlan plan = result.plan();
    report
        .add("fault", name(plan.fault()), "")
        .add("nodes", plan.nodes(), "")
        .add("seed", plan.seed(), "");
    if (result.figures() instanceof RepairFigures.Crash crash) {
      report
          .add("lookups", crash.lookups(), "")
          .add("lost", crash.lost(), "lookups that did not arrive within 30 s")
          .add(
              "misdelivered",
              crash.misdelivered(),
              "lookups that arrived at a node other than the key's owner")
          .add(
              "correct_after_s",
              seconds(crash.correctAfter()),
              "time from the crash until the last failed lookup started")
          .add(
              "slow_until_s",
              seconds(crash.slowUntil()),
              "time from the crash until the last slow lookup (over 5 s) ended");
    } else if (result.figures() instanceof RepairFigures.Split split) {
      report.add(
          "two_rings_after_s",
          seconds(split.twoRingsAfter()),
          "time until each side of the partition formed its own ring");
    } else if (result.figures() instanceof RepairFigures.Crowd joins) {
      report
          .add("crowd", joins.crowd(), "")
          .add("refused", joins.refused(), "join attempts that were retried")
          .add(
              "join_ms_p50",
              joins.joinMillis().p50(),
              "time that a new node needs to join the ring")
          .add("join_ms_p99", joins.joinMillis().p99(), "")
          .add("join_ms_max", joins.joinMillis().max(), "");
    }
    report
        .add(
            "agreed_after_s",
            seconds(result.agreedAfter()),
            "time until all nodes agreed on a single ring")
        .add("target_met", result.violation().isEmpty(), "")
        .add("violation", result.violation().orElse(null), "")
        .traffic(result.messages(), result.virtualSeconds())
        .wallTime()
        .traceHash(result.traceHash());
    result.violation().ifPresent(any -> print("To repeat the run: " + commandLine()));
    return result.violation().isEmpty();
  }

  private static String name(RepairFault kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }

  private static @Nullable Double seconds(Optional<Duration> duration) {
    return duration.map(SimRepairCommand::seconds).orElse(null);
  }
}
