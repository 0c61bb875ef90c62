package io.kringle.cli.sim;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.sim.eclipse.AttackStrategy;
import io.kringle.sim.eclipse.EclipseOutcome;
import io.kringle.sim.eclipse.EclipsePlan;
import io.kringle.sim.eclipse.EclipseReport;
import io.kringle.sim.eclipse.EclipseSimulation;
import io.kringle.sim.eclipse.IdSource;
import io.kringle.sim.eclipse.PublicRing;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sim eclipse}: whether lookups reach their owners past hostile nodes. */
@Command(
    name = "eclipse",
    description = {
      "Form a ring by joins, have some of its nodes turn hostile, and look up random keys that"
          + " honest nodes own: once where the honest nodes trust every node, and once where they"
          + " trust none.",
      "Exits 1 if fewer than 999 of 1000 lookups reach the owner where no node is trusted."
    },
    mixinStandardHelpOptions = true)
final class SimEclipseCommand implements Callable<Integer> {
  private static final int DEFAULT_NODES = 2_000;
  private static final double DEFAULT_HOSTILE = 0.25;
  private static final int DEFAULT_LOOKUPS = 10_000;

  @Spec private CommandSpec spec;

  @Mixin private final SimulatedWorld world = new SimulatedWorld();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "How many nodes, 20 to 20000; ${DEFAULT-VALUE} by default.")
  private int nodes = DEFAULT_NODES;

  @Option(
      names = "--hostile",
      paramLabel = "SHARE",
      description = "The share of them that is hostile, up to 0.9; ${DEFAULT-VALUE} by default.")
  private double hostile = DEFAULT_HOSTILE;

  @Option(
      names = "--ids",
      paramLabel = "admitted|chosen",
      description =
          "How hostile nodes get their ids: admitted, drawn at random for them; or chosen, all"
              + " beside one key, of which every tenth lookup is. ${DEFAULT-VALUE} by default.")
  private IdSource ids = IdSource.ADMITTED;

  @Option(
      names = "--conduct",
      paramLabel = "drop|misroute|hide|invent|mixed",
      description =
          "What they do: drop lookups and say nothing; pass them to each other, and name only each"
              + " other as neighbours; or all but the owner; or honest nodes at false addresses; or"
              + " each one of these. ${DEFAULT-VALUE} by default.")
  private AttackStrategy conduct = AttackStrategy.MIXED;

  @Option(
      names = "--newcomers",
      paramLabel = "N",
      description =
          "How many honest nodes join while hostile ones are at work, each through a few nodes of"
              + " which one is honest, up to 1000; a tenth of the lookups is of their keys."
              + " ${DEFAULT-VALUE} by default.")
  private int newcomers;

  @ArgGroup(exclusive = false)
  private @Nullable Publicity publicity;

  /** What there is in public rings alone. */
  private static final class Publicity {
    @Option(
        names = "--public",
        required = true,
        description =
            "Let any machine join: nodes sign their addresses, take few neighbours from one"
                + " network, and chosen ids cost work.")
    private boolean isPublic;

    @Option(
        names = "--power",
        paramLabel = "P",
        description =
            "With --public and --ids chosen: at how many ids hostile nodes can look for each one of"
                + " an honest node, 1 to 1000; 1 by default.")
    private int power = 1;

    @Option(
        names = "--networks",
        paramLabel = "N",
        description =
            "With --public: in how many networks (/24 or /48) the hostile nodes are; each in its"
                + " own by default.")
    private int networks = PublicRing.MAX_NETWORKS;

    private PublicRing ring() {
      return new PublicRing(power, networks);
    }
  }

  @Option(
      names = "--lookups",
      paramLabel = "L",
      description = "How many lookups; ${DEFAULT-VALUE} by default.")
  private int lookups = DEFAULT_LOOKUPS;

  @Option(names = "--json", description = "Print the report as one JSON object.")
  private boolean json;

  @SuppressWarnings("NullAway.Init") // Justification: picocli injects the field before call().
  SimEclipseCommand() {}

  @Override
  public Integer call() {
    EclipsePlan plan = plan();
    long start = System.nanoTime();
    EclipseReport report = new EclipseReport(plan, run(plan, false), run(plan, true));
    double wallSeconds = (System.nanoTime() - start) / 1e9;
    spec.commandLine()
        .getOut()
        .println(
            json ? EclipseText.json(report, wallSeconds) : EclipseText.text(report, wallSeconds));
    return report.meetsTarget() ? Exit.DONE : Exit.FAILED;
  }

  private EclipsePlan plan() {
    try {
      return new EclipsePlan(
          nodes,
          hostile,
          ids,
          conduct,
          newcomers,
          lookups,
          Optional.ofNullable(publicity).filter(each -> each.isPublic).map(Publicity::ring),
          world.seed(),
          world.latencies());
    } catch (IllegalArgumentException outOfRange) {
      throw CommandFailure.usage(String.valueOf(outOfRange.getMessage()));
    }
  }

  private static EclipseOutcome run(EclipsePlan plan, boolean isDefended) {
    EclipseSimulation simulation = simulation(plan, isDefended);
    Progress joined = Progress.of("joined", plan.nodes());
    try {
      simulation.form(joined);
    } catch (IllegalStateException broken) {
      throw new CommandFailure(Exit.FAILED, EclipseText.again(plan) + ": " + broken.getMessage());
    }
    joined.finish();
    Progress lookedUp = Progress.of("looked up", plan.lookups());
    simulation.lookUp(lookedUp);
    lookedUp.finish();
    return simulation.outcome();
  }

  private static EclipseSimulation simulation(EclipsePlan plan, boolean isDefended) {
    try {
      return new EclipseSimulation(plan, isDefended);
    } catch (IOException unreadable) {
      throw CommandFailure.usage("cannot be read: " + unreadable.getMessage());
    }
  }
}
