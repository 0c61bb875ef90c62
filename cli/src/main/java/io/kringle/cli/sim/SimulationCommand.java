package io.kringle.cli.sim;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.sim.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The base of the commands that run a simulation and print a {@link Report}.
 *
 * @param <S> the validated input of the simulation
 */
abstract class SimulationCommand<S> implements Callable<Integer> {
  /** Options that do not change a run, or that apply to several seeds. */
  private static final Set<String> NOT_REPEATED =
      Set.of("--json", "--log", "--seeds", "--threads", "--history");

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Print the report as one JSON object.")
  boolean json;

  /** Validates the options. An {@link IllegalArgumentException} becomes a usage error. */
  abstract S prepare() throws IOException;

  /** Runs the simulation, fills in the report, and returns whether all checks passed. */
  abstract boolean run(S prepared, Report report) throws IOException;

  @Override
  public final Integer call() {
    try {
      S prepared = validated();
      Report report = new Report();
      boolean passed = run(prepared, report);
      if (json) {
        print(CommandJson.MAPPER.valueToTree(report.values()).toString());
      } else {
        report.lines().forEach(this::print);
      }
      return passed ? Exit.DONE : Exit.FAILED;
    } catch (IOException unreadable) {
      throw CommandFailure.usage("cannot read " + unreadable.getMessage());
    } catch (IllegalStateException broken) {
      throw new CommandFailure(Exit.FAILED, commandLine() + ": " + broken.getMessage());
    }
  }

  private S validated() throws IOException {
    try {
      return prepare();
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(String.valueOf(invalid.getMessage()));
    }
  }

  final void print(String line) {
    spec.commandLine().getOut().println(line);
  }

  /** Returns the command line that repeats the run, with extra arguments. */
  final String commandLine(String... extra) {
    List<String> words = new ArrayList<>(List.of("./kringle sim", spec.name()));
    words.addAll(List.of(extra));
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!NOT_REPEATED.contains(option.longestName())) {
        words.add(option.longestName());
        words.addAll(option.arity().max() == 0 ? List.of() : option.originalStringValues());
      }
    }
    return String.join(" ", words);
  }

  static void phase(String label, long total, Consumer<LongConsumer> phase) {
    Progress progress = Progress.of(label, total);
    phase.accept(progress);
    progress.finish();
  }
}
