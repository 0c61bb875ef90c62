package io.kringle.cli.sim;

import io.kringle.sim.Report;
import io.kringle.sim.overlay.NodeLifetimes;
import io.kringle.sim.overlay.OverlayPlan;
import io.kringle.sim.overlay.OverlaySimulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code sim overlay}, which measures joins, maintenance and lookups in a large ring. */
@Command(
    name = "overlay",
    description = {
      "Form a ring, let it settle for three minutes, then look up random keys from random nodes.",
      "Exits 1 if a lookup is lost or arrives at a node other than the owner of its key."
    },
    mixinStandardHelpOptions = true)
final class SimOverlayCommand extends SimulationCommand<OverlaySimulation> {

  @Mixin private final NetworkOptions network = new NetworkOptions();

  @Option(
      names = "--nodes",
      required = true,
      paramLabel = "N",
      description = "The number of nodes, 1 to 100000.")
  private int nodes;

  @Option(
      names = "--lookups",
      paramLabel = "L",
      description = "The number of lookups. Default: ${DEFAULT-VALUE}.")
  private int lookups = 10_000;

  @Option(
      names = "--duration",
      paramLabel = "D",
      defaultValue = "60s",
      description =
          "The virtual time over which the lookups are spread, such as 90s or 2h. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration duration = Duration.ZERO;

  @Option(
      names = "--loss",
      paramLabel = "P",
      description = "The probability that a message is lost, 0 to 0.5. Default: ${DEFAULT-VALUE}.")
  private double loss;

  @Option(
      names = "--session",
      paramLabel = "D",
      description =
          "The mean time that a node stays in the ring before a new node replaces it. Default: no"
              + " node leaves.")
  private @Nullable Duration session;

  @Option(
      names = "--sessions",
      paramLabel = "exponential|pareto",
      description =
          "The probability distribution of node lifetimes; pareto uses the shape parameter 2."
              + " Default: ${DEFAULT-VALUE}.")
  private NodeLifetimes sessions = NodeLifetimes.EXPONENTIAL;

  @Option(
      names = "--churn",
      paramLabel = "FILE",
      description =
          "A file that says when nodes join and leave, as an alternative to --session. Each line is"
              + " 'seconds join|leave node', with seconds counted from the first lookup. The"
              + " initial nodes are named 0 to N-1.")
  private @Nullable Path churn;

  @Option(
      names = "--trace-lookup",
      paramLabel = "NUMBER",
      description =
          "Print the network messages of the lookup with this number (the first is 0) to standard"
              + " error.")
  private @Nullable Integer tracedLookup;

  @Option(
      names = "--trace-node",
      paramLabel = "HOST",
      description =
          "Print up to 10000 messages from or to this host, such as node-17, to standard error"
              + " during the lookups.")
  private @Nullable String tracedNode;

  @Override
  OverlaySimulation prepare() throws IOException {
    return new OverlaySimulation(
        new OverlayPlan(
            nodes,
            network.seed,
            lookups,
            duration,
            loss,
            network.latencies(),
            Optional.ofNullable(session),
            sessions,
            Optional.ofNullable(churn)));
  }

  @Override
  boolean run(OverlaySimulation simulation, Report report) {
    phase("joined", nodes, simulation::form);
    PrintWriter err = spec.commandLine().getErr();
    if (tracedLookup != null) {
      simulation.traceLookup(tracedLookup, err::println);
    } else if (tracedNode != null) {
      simulation.traceNode(tracedNode, err::println);
    }
    phase("looked up", lookups, simulation::lookUp);
    List<Integer> astray = simulation.describe(report);
    if (!astray.isEmpty()) {
      print("To trace a failed lookup: " + commandLine() + " --trace-lookup " + astray.get(0));
    }
    return astray.isEmpty();
  }
}
