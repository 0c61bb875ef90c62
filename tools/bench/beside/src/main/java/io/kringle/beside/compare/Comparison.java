package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.report.ComparisonPages;
import io.kringle.bench.report.Contender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures the selected systems one after the other, and regenerates the charts and tables. */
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
    for (Contender system : options.systems()) {
      ProcessBuilder jvm = Machine.jvm(SystemRun.class.getName(), system.name());
      jvm.command().addAll(List.of(arguments));
      if (jvm.inheritIO().start().waitFor() != 0) {
        failed.add(system.id());
      }
    }
    ComparisonPages.write(ComparisonOptions.ROOT);
    if (!failed.isEmpty()) {
      System.err.println("failed, so some earlier results remain: " + String.join(",", failed));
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
