package io.kringle.cli.sim;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.ring.Codec;
import io.kringle.sim.CountLimits;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Figure;
import io.kringle.sim.Report;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.overlay.MessageTrace;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.SeedRuns;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Runs a simulation test once per random seed, and reports statistics and failed checks. */
@Command(mixinStandardHelpOptions = true)
final class WorkloadCommand extends SimulationCommand<RunConfig> {
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})\\.\\.([0-9]{1,18})");
  private static final String HISTORY = "--history";
  private static final int MAX_SEEDS = 1_000_000;
  private static final int MAX_THREADS = 256;

  /** Limits the history file to a few hundred megabytes. */
  private static final int MAX_HISTORIES = 1_000;

  private final Workload workload;
  private int count;
  private long historyLines;

  @Option(
      names = "--seeds",
      paramLabel = "A..B",
      description =
          "The range of random seeds to run, such as 1..100, including both ends. Each seed is an"
              + " independent run.")
  private @Nullable String seeds;

  @Option(names = "--seed", paramLabel = "S", description = "Short for --seeds S..S.")
  private @Nullable Long singleSeed;

  @Option(
      names = "--faults",
      paramLabel = "all|LIST",
      description =
          "The faults to inject: all, or a comma-separated list of crash, disk-loss, join, leave,"
              + " drain, pause, suspension, drift, loss, duplication, reordering, partition,"
              + " slow-disk, full-disk, bit-rot, poison, disk-rollback, log-rot and power-cut."
              + " Default:"
              + " ${DEFAULT-VALUE}.")
  private String faults = "all";

  @Option(
      names = "--threads",
      paramLabel = "T",
      description = "The number of simulations that run at once. Default: the number of cores.")
  private int threads = Runtime.getRuntime().availableProcessors();

  @Option(names = "--log", description = "Print the faults and other events. Needs a single seed.")
  private boolean log;

  @Option(
      names = "--trace-node",
      paramLabel = "HOST",
      description =
          "Print up to 10000 messages from or to this host, such as node3 (node-3 in explore), to"
              + " standard error. Needs a single seed.")
  private @Nullable String tracedNode;

  private WorkloadCommand(Workload workload) {
    this.workload = workload;
  }

  static CommandSpec of(Workload workload) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(new WorkloadCommand(workload));
    spec.name(workload.name())
        .usageMessage()
        .description(workload.description(), "Exits 1 if a check fails for any seed.");
    for (WorkloadOption option : workload.options()) {
      int preset = option.defaultValue();
      String help =
          "%s, %s to %s. Default: %s."
              .formatted(
                  option.description(),
                  option.unit().format(option.min()),
                  option.unit().format(option.max()),
                  preset == WorkloadOption.RANDOM
                      ? "chosen at random for each seed"
                      : option.unit().format(preset));
      addOption(spec, option.name(), option.unit().label(), help);
    }
    if (workload.recordsHistory()) {
      String help =
          "Write the client operations of up to 1000 seeds to this file: those of store for"
              + " 'sim check', and those of transactions for Elle.";
      addOption(spec, HISTORY, "FILE", help);
    }
    return spec;
  }

  private static void addOption(CommandSpec spec, String name, String label, String help) {
    spec.addOption(
        OptionSpec.builder(name).paramLabel(label).type(String.class).description(help).build());
  }

  @Override
  RunConfig prepare() {
    if ((seeds == null) == (singleSeed == null)) {
      throw CommandFailure.usage("specify either --seeds A..B or --seed S");
    }
    if (singleSeed != null && singleSeed < 0) {
      throw CommandFailure.usage("--seed must not be negative, was " + singleSeed);
    }
    Matcher range = RANGE.matcher(seeds == null ? singleSeed + ".." + singleSeed : seeds);
    if (!range.matches()) {
      throw CommandFailure.usage("--seeds must be two numbers such as 1..100, was " + seeds);
    }
    long first = Long.parseLong(range.group(1));
    long last = Long.parseLong(range.group(2));
    if (last < first || last - first >= MAX_SEEDS) {
      throw CommandFailure.usage(
          "--seeds must be A..B, with A <= B and at most %d seeds, was %s"
              .formatted(MAX_SEEDS, seeds));
    }
    count = (int) (last - first + 1);
    if (count > 1 && (log || tracedNode != null)) {
      throw CommandFailure.usage(
          (log ? "--log" : "--trace-node") + " requires a single seed, such as --seeds 17..17");
    }
    if (count > MAX_HISTORIES && value(HISTORY).isPresent()) {
      throw CommandFailure.usage("--history supports at most " + MAX_HISTORIES + " seeds");
    }
    CountLimits.check("--threads", threads, MAX_THREADS);
    Map<WorkloadOption, Integer> options = new LinkedHashMap<>();
    for (WorkloadOption option : workload.options()) {
      value(option.name()).ifPresent(text -> options.put(option, option.parse(text)));
    }
    return new RunConfig(
        first,
        FaultKind.parse(faults),
        options,
        WorldFilter.NONE,
        Optional.ofNullable(tracedNode).map(host -> codec -> trace(codec, host)));
  }

  private Optional<String> value(String option) {
    return Optional.ofNullable(spec.findOption(option)).map(OptionSpec::getValue);
  }

  private MessageTrace trace(Codec codec, String host) {
    return new MessageTrace(
        codec, OptionalInt.empty(), Optional.of(host), spec.commandLine().getErr()::println);
  }

  @Override
  boolean run(RunConfig config, Report report) {
    SeedRuns runs = runSeeds(config);
    List<Figure> figures = new ArrayList<>(List.of(Figure.RUNS, Figure.VIOLATIONS));
    figures.addAll(workload.figures());
    for (Figure figure : figures) {
      report.add(figure.key(), figure.formula().apply(runs.measurements()), figure.description());
    }
    report.wallTime().traceHash(runs.traceHash());
    List<Failed> failed = new ArrayList<>();
    runs.violations().forEach((seed, why) -> failed.add(new Failed(seed, why, repeating(seed))));
    if (json) {
      report.add("first_failing_seed", failed.isEmpty() ? null : failed.get(0).seed());
      report.add("failed", failed);
    } else {
      for (Failed each : failed) {
        print("seed %d: %s%n  %s --log".formatted(each.seed(), each.violation(), each.command()));
      }
    }
    return failed.isEmpty();
  }

  private String repeating(long seed) {
    return seeds == null ? commandLine() : commandLine("--seeds", seed + ".." + seed);
  }

  /** An element of the JSON array {@code failed}. */
  record Failed(long seed, String violation, String command) {}

  private SeedRuns runSeeds(RunConfig config) {
    Optional<String> file = value(HISTORY);
    Progress progress = Progress.of("seeds", count);
    AtomicLong done = new AtomicLong();
    try (Writer history =
        file.isPresent() ? Files.newBufferedWriter(Path.of(file.get())) : Writer.nullWriter()) {
      SeedRuns runs =
          SeedRuns.run(
              workload::run,
              config,
              count,
              threads,
              result -> {
                result
                    .violation()
                    .ifPresent(any -> progress.remark("seed " + result.seed() + " failed"));
                progress.accept(done.incrementAndGet());
                if (log) {
                  result.log().forEach(this::print);
                }
                file.ifPresent(name -> write(result, history, name));
              });
      progress.finish();
      return runs;
    } catch (IOException | InvalidPathException unwritable) {
      throw CommandFailure.usage(cannotWrite(file.orElse(""), unwritable));
    }
  }

  private void write(RunResult result, Writer history, String file) {
    try {
      for (String line : result.history().lines(historyLines)) {
        history.write(line + "\n");
        historyLines++;
      }
      history.flush();
    } catch (IOException full) {
      throw new CommandFailure(Exit.FAILED, cannotWrite(file, full));
    }
  }

  private static String cannotWrite(String file, Exception cause) {
    return "cannot write the history to '" + file + "': " + cause;
  }
}
