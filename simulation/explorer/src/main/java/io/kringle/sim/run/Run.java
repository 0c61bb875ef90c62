package io.kringle.sim.run;

import io.kringle.sim.faults.AllFaults;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RandomSettings;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.Traffic;
import io.kringle.sim.lifecycle.Procedures;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Defines a simulation test: a ring of complete nodes, the load on it, and its faults.
 *
 * <ol>
 *   <li>The ring forms without faults, and the drivers start.
 *   <li>Random faults of all configured kinds strike. Alternatively, an operator carries out {@link
 *       Procedures}, amid the faults that a ring survives at any time.
 *   <li>The nodes must become one ring again, and all calls must complete.
 *   <li>The drivers audit their data. They check their histories even if the ring has not healed.
 * </ol>
 *
 * @param drivers a run depends on their order
 * @param isLight whether the drivers do little, so that many fit into one run
 */
public record Run(List<Driver.Provider> drivers, boolean isLight, boolean hasProcedures) {
  private static final Duration MAX_GROWTH = Duration.ofSeconds(60);
  private static final Duration LIGHT_INTERVAL = Duration.ofMillis(400);

  /** The time for which the drivers go on in the ring that has become one again. */
  private static final Duration CALM = Duration.ofSeconds(3);

  /** Returns a run in which these drivers work hard under random faults. */
  public static Run of(Driver.Provider... drivers) {
    return new Run(List.of(drivers), false, false);
  }

  /** Returns a run in which many drivers share a ring under random faults. */
  public static Run light(List<Driver.Provider> drivers) {
    return new Run(drivers, true, false);
  }

  /** Returns a run in which many drivers share a ring while an operator works on it. */
  public static Run withProcedures(List<Driver.Provider> drivers) {
    return new Run(drivers, true, true);
  }

  /** Runs one seed. */
  public RunResult run(RunConfig config) {
    RingContext context = RingContext.of(config, hasProcedures, isLight);
    Traffic traffic =
        new Traffic(context, drivers.stream().map(each -> each.factory().apply(context)).toList());
    Optional<Procedures> procedures =
        hasProcedures ? Optional.of(new Procedures(context, traffic)) : Optional.empty();
    context.check(() -> {
      Optional<String> abort =
          context.attempt(() -> {
            procedures.ifPresentOrElse(Procedures::run, () -> serveUnderFaults(context, traffic));
            traffic.audit();
          });
      if (context.violation().isEmpty()) {
        // The history of an aborted run is incomplete, so its violation may be only an effect.
        abort.ifPresent(reason -> context.log("the run is aborted: " + reason));
        traffic.drivers().forEach(Driver::checkHistory);
      }
      return abort.or(context.repairs()::violation);
    });
    close(context);
    RunResult result = RunResult.of(context).withHistory(traffic.drivers().get(0).history());
    return procedures.map(done -> result.withDetails(done.summary())).orElse(result);
  }

  private void serveUnderFaults(RingContext context, Traffic traffic) {
    RunConfig config = context.config();
    Fleet fleet = context.fleet();
    RandomSettings settings = RandomSettings.draw(context);
    if (isLight) {
      traffic.setInterval(() -> LIGHT_INTERVAL);
    }
    fleet.limit(config.nodes(), 2 * config.nodes());
    traffic.begin(
        SimulatedRing.builder().set("durability", settings.durability()), Optional.of(settings));
    IntStream.range(1, config.nodes()).forEach(any -> fleet.add(false));
    context.await(MAX_GROWTH, () -> fleet.disagreement().or(context.replicas()::disagreement));
    IntStream.range(0, config.clientNodes()).forEach(any -> fleet.add(true));
    context.await(MAX_GROWTH, fleet::disagreement);
    traffic.startApplications();

    AllFaults.inject(context, settings);
    new ArcRecoveries(context).begin();
    context.await(fleet::disagreement);
    context.sleep(CALM);
    traffic.calmDown();
    context.await(context::openCall);
    context.await(() -> fleet.disagreement().or(context.replicas()::disagreement));
  }

  private static void close(RingContext context) {
    if (context.violation().isPresent()) {
      context.replicas().describe().forEach(context::log);
    }
    try {
      context.fleet().close();
    } catch (AssertionError broken) {
      context.fail(String.valueOf(broken.getMessage()));
    }
  }
}
