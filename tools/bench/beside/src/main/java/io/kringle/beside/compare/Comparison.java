package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import io.kringle.bench.report.ComparisonPages;
import io.kringle.bench.report.ComparisonResults;
import io.kringle.bench.report.Contender;
import io.kringle.bench.report.Setup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures the selected systems, one set-up at a time, and regenerates the charts and tables. */
final class Comparison {
  private Comparison() {}

  /** Exits with 2 if nothing could be started, and with 1 if a system failed. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    ComparisonOptions options;
    try {
      options = ComparisonOptions.parse(List.of(arguments));
      options
          .systems()
          .forEach(system -> Deployment.program(system).ifPresent(Comparison::require));
    } catch (IllegalArgumentException rejected) {
      System.err.println(rejected.getMessage() + "\n" + ComparisonOptions.USAGE);
      System.exit(2);
      return;
    }

    System.out.println(Load.CALLBACKS);
    List<String> failed = new ArrayList<>();
    for (Setup setup : Setup.values()) {
      List<Contender> systems =
          setup.contenders().stream().filter(options.systems()::contains).toList();
      try (SetupRun run = new SetupRun(options, List.of(arguments))) {
        run.measure(systems).forEach(system -> failed.add(system.id()));
      }
    }
    if (options.csv().equals(ComparisonOptions.ROOT.resolve(ComparisonResults.COMMITTED))) {
      ComparisonPages.write(ComparisonOptions.ROOT);
    }
    if (!failed.isEmpty()) {
      System.err.println("failed, so some results are missing: " + String.join(",", failed));
      System.exit(1);
    }
  }

  private static void require(String program) {
    if (Deployment.find(program).isEmpty()) {
      throw new IllegalArgumentException(
          "%s was not found: put it on the PATH, set %s to its location, or omit it with --systems"
              .formatted(program, Deployment.variable(program)));
    }
  }
}
