package io.kringle.cli.sim;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.ProgressInputStream;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.TextInput;
import io.kringle.testkit.history.HistoryLine;
import io.kringle.testkit.history.HistoryReader;
import io.kringle.testkit.history.Linearizability;
import io.kringle.testkit.history.Linearizability.Broken;
import io.kringle.testkit.history.Linearizability.Counting;
import io.kringle.testkit.history.Linearizability.Holds;
import io.kringle.testkit.history.Linearizability.Undecided;
import io.kringle.testkit.history.Linearizability.Verdict;
import io.kringle.testkit.history.MalformedHistoryException;
import io.kringle.testkit.history.ObservedValues;
import io.kringle.testkit.history.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.node.ObjectNode;

/** Runs {@code sim check}, which checks recorded histories for linearizability. */
@Command(
    name = "check",
    description = {
      "Check that the client operations recorded by 'sim store --history' are linearizable. Each"
          + " key is checked separately.",
      "docs/internals/history-format.md describes the file format. Exits 1 if a history is not"
          + " linearizable, or if the search reaches its step limit without a verdict."
    },
    mixinStandardHelpOptions = true)
final class SimCheckCommand implements Callable<Integer> {
  private static final int DEFAULT_STEPS = 5_000_000;

  private static final int MAX_SHOWN = 3;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FILE",
      description = "The file of recorded operations, in JSON Lines; - for standard input.")
  private String file = "";

  @Option(
      names = "--steps",
      paramLabel = "N",
      description = "The maximum number of search steps per key. Default: ${DEFAULT-VALUE}.")
  private int steps = DEFAULT_STEPS;

  @Option(
      names = "--versions",
      paramLabel = "step-by-step|ascending",
      description =
          "The rule that record versions must follow. With step-by-step, each write adds 1,"
              + " and versions restart after a deleted key is purged. With ascending, each write"
              + " adds any positive amount. Default: step-by-step.",
      converter = Versions.class)
  private Counting versions = Counting.STEP_BY_STEP;

  @Option(names = "--json", description = "Print the verdict as one JSON object.")
  private boolean json;

  private static final class Versions implements ITypeConverter<Counting> {
    @Override
    public Counting convert(String value) {
      return switch (value) {
        case "step-by-step" -> Counting.STEP_BY_STEP;
        case "ascending" -> Counting.ASCENDING;
        default ->
            throw new TypeConversionException(
                "'" + value + "' is neither step-by-step nor ascending");
      };
    }
  }

  /** The result of the first run with a violation, or else of the last run. */
  private record Found(Optional<Long> seed, Verdict verdict, Optional<String> contradiction) {
    boolean isViolation() {
      return !(verdict instanceof Holds) || contradiction.isPresent();
    }
  }

  @Override
  public Integer call() {
    ArgumentChecks.atLeast(1, "--steps", steps);
    Map<Optional<Long>, List<Operation>> runs = read();
    Found found = check(runs);
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? json(runs, found) : text(runs, found));
    return found.isViolation() ? Exit.FAILED : Exit.DONE;
  }

  private Map<Optional<Long>, List<Operation>> read() {
    try (InputStream in = ProgressInputStream.open(file)) {
      return HistoryReader.read(TextInput.of(in));
    } catch (MalformedHistoryException malformed) {
      throw CommandFailure.usage(
          "'" + file + "' is not a valid history: " + malformed.getMessage());
    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "cannot read the file '" + file + "': " + FileFailures.explain(unreadable));
    }
  }

  private Found check(Map<Optional<Long>, List<Operation>> runs) {
    Linearizability checker = new Linearizability(steps, versions);
    Found found = new Found(Optional.empty(), new Holds(), Optional.empty());
    for (Map.Entry<Optional<Long>, List<Operation>> run : runs.entrySet()) {
      found =
          new Found(
              run.getKey(),
              checker.check(run.getValue()),
              ObservedValues.contradiction(run.getValue()));
      if (found.isViolation()) {
        return found;
      }
    }
    return found;
  }

  private static long operations(Map<Optional<Long>, List<Operation>> runs) {
    return runs.values().stream().mapToLong(List::size).sum();
  }

  // ---- as text

  private String text(Map<Optional<Long>, List<Operation>> runs, Found found) {
    if (found.verdict() instanceof Broken broken) {
      return text(broken, found.seed());
    }
    if (found.contradiction().isPresent()) {
      return found.seed().map(number -> "seed " + number + ": ").orElse("")
          + found.contradiction().get();
    }
    return found.verdict() instanceof Undecided undecided
        ? String.format(
            Locale.ROOT,
            "undecided: the search reached its limit of %,d steps without finding a linearizable"
                + " order for %s",
            steps,
            place(undecided.key(), found.seed()))
        : String.format(
            Locale.ROOT, "linearizable: %,d operations in %,d runs", operations(runs), runs.size());
  }

  private static String text(Broken broken, Optional<Long> seed) {
    List<Operation> reached = broken.reached();
    List<Operation> left = new ArrayList<>(broken.operations());
    left.removeAll(reached);
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "not linearizable: %s, which has %,d operations, of which only %,d can be ordered",
            place(broken.key(), seed),
            broken.operations().size(),
            reached.size()));
    if (!reached.isEmpty()) {
      lines.add("the last operation that fits a linearizable order:");
      lines.add("  " + line(seed, reached.getLast()));
    }
    lines.add("none of these operations can come next in a linearizable order:");
    left.stream().limit(MAX_SHOWN).forEach(next -> lines.add("  " + line(seed, next)));
    return String.join(System.lineSeparator(), lines);
  }

  private static String place(String key, Optional<Long> seed) {
    return "'" + key + "'" + seed.map(number -> " of seed " + number).orElse("");
  }

  private static String line(Optional<Long> seed, Operation operation) {
    return new HistoryLine(seed, operation).toJson();
  }

  // ---- as JSON

  private static String json(Map<Optional<Long>, List<Operation>> runs, Found found) {
    ObjectNode object =
        CommandJson.MAPPER
            .createObjectNode()
            .put("runs", runs.size())
            .put("operations", operations(runs));
    if (found.verdict() instanceof Broken broken) {
      object.put("verdict", "broken").put("key", broken.key());
      object.put("ordered", broken.reached().size());
    } else if (found.contradiction().isPresent()) {
      object.put("verdict", "broken").put("contradiction", found.contradiction().get());
    } else if (found.verdict() instanceof Undecided undecided) {
      object.put("verdict", "undecided").put("key", undecided.key());
    } else {
      return object.put("verdict", "linearizable").toString();
    }
    found.seed().ifPresent(seed -> object.put("seed", seed));
    return object.toString();
  }
}
