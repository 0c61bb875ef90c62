package io.kringle.cli.sim;

import io.kringle.cli.support.Subcommands;
import io.kringle.workloads.Workloads;
import java.util.List;
import picocli.CommandLine;

/** Lists the subcommands of {@code sim}. No class outside this package needs the simulator. */
public final class Simulations implements Subcommands {
  @Override
  public void addTo(CommandLine sim) {
    List.of(
            SimOverlayCommand.class,
            SimRepairCommand.class,
            SimTreesCommand.class,
            SimScaleCommand.class,
            SimEclipseCommand.class,
            SimCheckCommand.class)
        .forEach(sim::addSubcommand);
    Workloads.ALL.forEach(
        workload -> sim.addSubcommand(workload.name(), WorkloadCommand.of(workload)));
  }
}
