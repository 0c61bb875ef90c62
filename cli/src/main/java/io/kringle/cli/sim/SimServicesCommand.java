package io.kringle.cli.sim;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.sim.seeds.SeedPlan;
import io.kringle.sim.seeds.SeedProgress;
import io.kringle.sim.services.ExploreServices;
import io.kringle.sim.services.ServicesCounts;
import io.kringle.sim.services.ServicesPlan;
import io.kringle.sim.services.ServicesReport;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code sim services}: tasks under random faults. */
@Command(
    name = "services",
    description = {
      "For each seed, form a small ring, add tasks to a queue of it and run them while faults"
          + " happen, stop them, and check that each acknowledged task has got one outcome, that"
          + " none began too early or too often, and that none was added twice.",
      "Exits 1 if one was not so."
    },
    mixinStandardHelpOptions = true)
final class SimServicesCommand extends SeedsCommand<ServicesReport> {
  private static final int DEFAULT_TASKS = 200;

  @Option(
      names = "--tasks",
      paramLabel = "K",
      description = "About how many are added in a run, 1 to 2000; ${DEFAULT-VALUE} by default.")
  private int tasks = DEFAULT_TASKS;

  @Override
  Function<SeedProgress, ServicesReport> prepare(SeedPlan seeds) {
    ServicesPlan plan = new ServicesPlan(seeds, tasks);
    return progress -> new ExploreServices(plan).run(progress);
  }

  @Override
  String ownOptions() {
    return SeedRange.option("--tasks", tasks, DEFAULT_TASKS);
  }

  @Override
  void figures(ServicesReport report, double wallSeconds, ObjectNode json) {
    ServicesCounts counts = report.counts();
    json.put("added", counts.added())
        .put("attempts", counts.runs())
        .put("overlapping", counts.overlapping())
        .put("done", counts.done())
        .put("dead", counts.dead())
        .put("lost", counts.lost())
        .put("violations", report.failures().size())
        .put("wall_s", wallSeconds);
  }

  @Override
  List<String> lines(ServicesReport report, double wallSeconds) {
    ServicesCounts counts = report.counts();
    return List.of(
        line(
            "%,d seeds, %,d violations: %,d lost",
            report.outcomes().size(), report.failures().size(), counts.lost()),
        line(
            "tasks      %,d added, %,d done, %,d dead; %,d runs, %,d beside another of the same"
                + " task",
            counts.added(), counts.done(), counts.dead(), counts.runs(), counts.overlapping()),
        line("in all     that took %.1f s", wallSeconds));
  }
}
