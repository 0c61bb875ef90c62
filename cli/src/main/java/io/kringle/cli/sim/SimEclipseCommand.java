package io.kringle.cli.sim;

import io.kringle.sim.Report;
import io.kringle.sim.eclipse.AttackStrategy;
import io.kringle.sim.eclipse.AttackerIdStrategy;
import io.kringle.sim.eclipse.EclipsePlan;
import io.kringle.sim.eclipse.EclipseSimulation;
import io.kringle.sim.eclipse.PublicRingParameters;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code sim eclipse}, which measures lookups in a ring with hostile nodes. */
@Command(
    name = "eclipse",
    description = {
      "Form a ring, turn some of its nodes hostile, and look up random keys that honest nodes own:"
          + " once without and once with secure routing.",
      "Exits 1 if less than 99.9 percent of the lookups reach the owner with secure routing."
    },
    mixinStandardHelpOptions = true)
final class SimEclipseCommand extends SimulationCommand<EclipsePlan> {

  @Mixin private final NetworkOptions network = new NetworkOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes, 20 to 20000. Default: ${DEFAULT-VALUE}.")
  private int nodes = 2_000;

  @Option(
      names = "--hostile",
      paramLabel = "SHARE",
      description =
          "The fraction of the nodes that are hostile, up to 0.9. Default: ${DEFAULT-VALUE}.")
  private double hostile = 0.25;

  @Option(
      names = "--ids",
      paramLabel = "admitted|chosen",
      description =
          "How hostile nodes get their node ids. With admitted, the ids are assigned at"
              + " random. With chosen, they pick ids next to one target key, and every tenth"
              + " lookup is for that key. Default: ${DEFAULT-VALUE}.")
  private AttackerIdStrategy ids = AttackerIdStrategy.ADMITTED;

  @Option(
      names = "--conduct",
      paramLabel = "drop|misroute|hide|invent|mixed",
      description =
          "What hostile nodes do: drop lookups; misroute them among hostile nodes; hide the"
              + " node that owns the key; invent false addresses for honest nodes; or a mix of"
              + " these. Default: ${DEFAULT-VALUE}.")
  private AttackStrategy conduct = AttackStrategy.MIXED;

  @Option(
      names = "--newcomers",
      paramLabel = "N",
      description =
          "The number of honest nodes, up to 1000, that join during the attack. Each joins through"
              + " several seed nodes, of which only one is honest. One lookup in ten is for a key"
              + " that these new nodes own. Default: ${DEFAULT-VALUE}.")
  private int newcomers;

  @ArgGroup(exclusive = false)
  private @Nullable PublicOptions publicOptions;

  private static final class PublicOptions {
    @Option(
        names = "--public",
        required = true,
        description =
            "Simulate a public ring, which anyone may join. Nodes sign their addresses and"
                + " limit their neighbours per IP subnet, and node ids need a proof of work.")
    private boolean isPublic;

    @Option(
        names = "--power",
        paramLabel = "P",
        description =
            "With --public and --ids chosen: the computing power of a hostile node relative to an"
                + " honest node, 1 to 1000. Default: 1.")
    private int power = 1;

    @Option(
        names = "--networks",
        paramLabel = "N",
        description =
            "With --public: the number of IP subnets (/24 or /48) over which the hostile nodes are"
                + " spread. Default: one subnet per node.")
    private int networks = PublicRingParameters.MAX_NETWORKS;

    private PublicRingParameters ring() {
      return new PublicRingParameters(power, networks);
    }
  }

  @Option(
      names = "--lookups",
      paramLabel = "L",
      description = "The number of lookups. Default: ${DEFAULT-VALUE}.")
  private int lookups = 10_000;

  @Override
  EclipsePlan prepare() {
    Optional<PublicRingParameters> ring =
        Optional.ofNullable(publicOptions).filter(each -> each.isPublic).map(PublicOptions::ring);
    return new EclipsePlan(
        nodes, hostile, ids, conduct, newcomers, lookups, ring, network.seed, network.latencies());
  }

  @Override
  boolean run(EclipsePlan plan, Report report) throws IOException {
    Report undefended = simulate(plan, false).describe();
    EclipseSimulation defended = simulate(plan, true);
    report
        .add("nodes", nodes)
        .add("hostile", hostile, "fraction of the nodes that are hostile")
        .add("ids", ids.toString())
        .add("conduct", conduct.toString())
        .add("newcomers", newcomers)
        .add("public", plan.publicRing().isPresent())
        .add("seed", plan.seed());
    plan.publicRing()
        .ifPresent(ring -> report.add("power", ring.power()).add("networks", ring.networks()));
    report
        .add("undefended", undefended, "results without secure routing: lookups trust every node")
        .add(
            "defended",
            defended.describe(),
            "results with secure routing: lookups trust no single node")
        .add(
            "target_met",
            defended.meetsTarget(),
            "whether at least 99.9 % of the lookups with secure routing reached the key's owner")
        .wallTime();
    return defended.meetsTarget();
  }

  private static EclipseSimulation simulate(EclipsePlan plan, boolean isDefended)
      throws IOException {
    EclipseSimulation simulation = new EclipseSimulation(plan, isDefended);
    phase("joined", plan.nodes(), simulation::form);
    phase("looked up", plan.lookups(), simulation::lookUp);
    return simulation;
  }
}
