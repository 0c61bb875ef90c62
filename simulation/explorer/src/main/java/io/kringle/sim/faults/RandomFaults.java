package io.kringle.sim.faults;

import io.kringle.sim.Cluster;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Machine;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Injects random faults into a simulation at random times. The mean interval is drawn once per run,
 * so that runs range from calm to chaotic.
 *
 * @param <M> the type of the machines
 */
public final class RandomFaults<M extends Machine> {
  private static final Duration BUSIEST = Duration.ofMillis(1_500);
  private static final Duration CALMEST = Duration.ofSeconds(30);
  private static final Duration USE_INTERVAL = Duration.ofSeconds(1);

  private static final double SIMULTANEOUS_PROBABILITY = 0.15;

  private final RunContext context;
  private final Cluster<M> ring;
  private final SeededRandom random;
  private final List<Fault> kinds = new ArrayList<>();
  private final LinkFaults links;
  private final Set<FaultKind> allowed;
  private Duration mean;
  private long end;

  /** Creates an injector for the allowed kinds of faults. */
  public RandomFaults(RunContext context, Cluster<M> ring, Set<FaultKind> allowed) {
    this.context = context;
    this.ring = ring;
    this.random = context.faultRandom();
    this.links = new LinkFaults(context, ring);
    this.mean = random.between(BUSIEST, CALMEST);
    NodeFaults<M> nodes =
        new NodeFaults<>(context, ring, this::left, allowed.contains(FaultKind.DISK_LOSS));
    this.allowed = Set.copyOf(allowed);
    add(nodes.kinds());
    add(links.kinds());
  }

  /** Replaces the mean interval that was drawn. */
  public void setMeanInterval(Duration interval) {
    mean = interval;
  }

  /** Adds faults that are specific to the layers under test. Ignores kinds that are not allowed. */
  public void add(List<Fault> more) {
    more.stream().filter(fault -> allowed.contains(fault.kind())).forEach(kinds::add);
  }

  /**
   * Injects faults for the given time, and then heals the network and resets the clocks.
   *
   * @param use called periodically with a healthy node, so that nodes also detect faults through
   *     traffic
   */
  public void run(Duration duration, Consumer<M> use) {
    end = context.now() + duration.toNanos();

    context.log(
        "fault injection begins, with one fault every " + mean.toMillis() + " ms on average");
    next();
    use(use);
    context.simulation().run(duration);
    links.restore();
    ring.members().forEach(process -> context.simulation().drift(process.self().id(), 0));
    context.log("faults end");
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(0, end - context.now()));
  }

  private void next() {
    Duration gap = random.chance(SIMULTANEOUS_PROBABILITY) ? Duration.ZERO : random.about(mean);
    if (!kinds.isEmpty() && gap.compareTo(left()) < 0) {
      context.after(
          gap,
          () -> {
            random.pick(kinds).act().run();
            next();
          });
    }
  }

  private void use(Consumer<M> use) {
    if (USE_INTERVAL.compareTo(left()) < 0) {
      context.after(
          USE_INTERVAL,
          () -> {
            random.any(ring.awake()).ifPresent(use);
            use(use);
          });
    }
  }
}
