package io.kringle.cli;

import io.kringle.cli.support.Subcommands;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the simulator commands under {@code sim}. */
@Command(
    name = "sim",
    description = {
      "Run many nodes in one process and in virtual time.",
      "Runs are deterministic: the same seed and options produce the same messages."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "SIMULATION")
final class SimCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** Adds the simulations, unless this build has left the simulator out. */
  static void addSimulations(CommandLine sim) {
    ServiceLoader.load(Subcommands.class).forEach(each -> each.addTo(sim));
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "specify which simulation to run");
  }
}
