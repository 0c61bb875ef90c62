package io.kringle.cli.node;

import io.kringle.SlowOperations;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.AdminPaths;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the slowest recent operations of all members. */
@Command(
    name = "slow",
    description = {
      "List the slowest operations of the last 15 minutes.",
      "Each member keeps the 16 slowest of each minute that took at least 10 ms. WAITING is the"
          + " time before an operation began, and REPLICATING the time until a majority had"
          + " confirmed it. The rest is the time of its handler. Needs the role admin."
    })
public final class SlowCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description =
          "Maximum number of operations to list, slowest first. Default: ${DEFAULT-VALUE}.")
  private int limit = 20;

  @Override
  public void run() {
    ArgumentChecks.atLeast(1, "--limit", limit);
    SlowOperations all =
        node.client()
            .get(AdminPaths.SLOW)
            .waitLonger(Duration.ofSeconds(15))
            .read(SlowOperations.class);
    List<SlowOperations.Entry> shown = all.operations().stream().limit(limit).toList();
    node.print(new SlowOperations(shown, all.partial()), format(shown));
    if (all.partial()) {
      Terminal.note(
          "kringle: warning: operations may be missing, because not all members responded");
    }
  }

  private static String format(List<SlowOperations.Entry> operations) {
    TextTable table =
        new TextTable(
            "TIME", "TOTAL", "WAITING", "REPLICATING", "NODE", "CLIENT", "OPERATION", "TARGET");
    for (SlowOperations.Entry each : operations) {
      table.add(
          each.time().truncatedTo(ChronoUnit.SECONDS),
          millis(each.duration()),
          millis(each.waiting()),
          millis(each.replicating()),
          each.node(),
          each.client() + (each.token().isEmpty() ? "" : ", token " + each.token()),
          each.operation(),
          each.target());
    }
    return operations.isEmpty() ? "no slow operations" : table.toString();
  }

  private static String millis(Duration time) {
    return time.toMillis() + "ms";
  }
}
