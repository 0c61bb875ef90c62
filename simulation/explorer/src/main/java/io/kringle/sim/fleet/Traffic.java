package io.kringle.sim.fleet;

import io.kringle.Kringle;
import io.kringle.ring.Id;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRingBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs the workloads on all simulated nodes, and checks that these nodes are in one ring. */
public final class Traffic implements Fleet.Listener {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final RingContext context;
  private final List<Driver> drivers;
  private Supplier<Optional<Duration>> pace = Optional::empty;
  private Optional<Id> ringId = Optional.empty();
  private boolean areApplicationsOn;
  private boolean isBusy;

  /** Creates the traffic of a ring that is not founded yet. */
  public Traffic(RingContext context, List<Driver> drivers) {
    this.context = context;
    this.drivers = drivers;
  }

  public List<Driver> drivers() {
    return drivers;
  }

  /** Founds the ring, and starts the checks. The drivers wait for {@link #startApplications}. */
  public void begin(SimulatedRingBuilder<Kringle> builder, Optional<RandomSettings> settings) {
    drivers.forEach(driver -> driver.settings().forEach(builder::set));
    context.fleet().found(builder, new FleetFilter(context, drivers, settings), this);
    watch();
    drivers.forEach(this::repeat);
  }

  /** Replaces the intervals of all drivers. */
  public void setInterval(Supplier<Duration> interval) {
    pace = () -> Optional.of(interval.get());
  }

  @Override
  public void created(Application node) {
    drivers.forEach(driver -> driver.install(node));
  }

  @Override
  public void joined(Application node) {
    if (areApplicationsOn && !node.isStarted) {
      node.isStarted = true;
      drivers.forEach(driver -> driver.start(node));
    }
  }

  @Override
  public boolean mayLose(Volume files) {
    return drivers.stream().allMatch(driver -> driver.mayLose(files));
  }

  /** Starts the drivers on all nodes, and blocks until they have prepared the ring. */
  public void startApplications() {
    areApplicationsOn = true;
    context.fleet().joined().forEach(this::joined);
    drivers.forEach(Driver::prepare);
    isBusy = true;
  }

  /** Starts no further operations. The handlers continue. */
  public void calmDown() {
    isBusy = false;
  }

  /** Expects a new ring, whose applications wait for {@link #startApplications}. */
  public void ringDestroyed(long backupNanos) {
    areApplicationsOn = false;
    isBusy = false;
    ringId = Optional.empty();
    drivers.forEach(driver -> driver.ringDestroyed(backupNanos));
  }

  /** Blocks until all calls have completed, and all drivers have audited their data. */
  public void audit() {
    context.await(context::openCall);
    drivers.forEach(Driver::audit);
    context.await(context::openCall);
    check();
  }

  private void watch() {
    check();
    var _ = context.openCall();
    context.after(
        pace.get().filter(slow -> slow.compareTo(CHECK_INTERVAL) > 0).orElse(CHECK_INTERVAL),
        this::watch);
  }

  private void check() {
    for (Application node : context.fleet().joined()) {
      node.machine().stack().ringId().ifPresent(id -> isIn(node, id));
      if (RingInspector.repeatedResults(context.fleet().ring(), node.machine().number()) > 0) {
        context.fail("a call on " + node + " got a second response");
      }
    }
    drivers.forEach(Driver::check);
  }

  private void isIn(Application node, Id ring) {
    ringId = ringId.or(() -> Optional.of(ring));
    if (!ringId.get().equals(ring)) {
      context.fail(
          "there are two rings: %s is in %s instead of %s".formatted(node, ring, ringId.get()));
    }
  }

  private void repeat(Driver driver) {
    if (isBusy) {
      context.anyCaller().ifPresent(driver::act);
    }
    context.after(
        context.random().about(pace.get().orElseGet(driver::interval)), () -> repeat(driver));
  }
}
