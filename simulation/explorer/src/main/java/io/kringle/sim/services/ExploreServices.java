package io.kringle.sim.services;

import io.kringle.node.Schemas;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.seeds.SeedProgress;
import io.kringle.sim.seeds.SeedRuns;

/**
 * Tasks that are added and run in small rings under random faults, one ring for each seed: {@link
 * TasksRun} says what is done and what has to hold.
 */
public final class ExploreServices {
  private final ServicesPlan plan;

  /** An exploration that has not begun. */
  public ExploreServices(ServicesPlan plan) {
    this.plan = plan;
  }

  /**
   * Runs all seeds; returns when the last is over.
   *
   * @param progress is told, by several threads, how many are over
   */
  public ServicesReport run(SeedProgress progress) {
    return new ServicesReport(SeedRuns.run(plan.seeds(), this::outcomeOf, progress));
  }

  /** A story is worth its memory where something went wrong, and where it is the only one. */
  private ServicesOutcome outcomeOf(long seed) {
    ServicesOutcome outcome =
        new TasksRun(seed, plan, new KryoCodec(Schemas.all()), WorldFilter.NONE).run();
    outcome = AdmissionRun.after(outcome, plan);
    boolean worthTelling = outcome.violation().isPresent() || plan.seeds().count() == 1;
    return worthTelling ? outcome : outcome.withoutStory();
  }
}
