package io.kringle.sim.services;

import io.kringle.sim.seeds.SeedReport;
import java.util.List;

/**
 * What came of an exploration of services.
 *
 * @param outcomes one for each seed, in their order
 */
public record ServicesReport(List<ServicesOutcome> outcomes)
    implements SeedReport<ServicesOutcome> {
  /** Copies the outcomes. */
  public ServicesReport {
    outcomes = List.copyOf(outcomes);
  }

  /** What happened to the tasks of all seeds. */
  public ServicesCounts counts() {
    return outcomes.stream()
        .map(ServicesOutcome::counts)
        .reduce(ServicesCounts.NONE, ServicesCounts::plus);
  }
}
