package io.kringle.sim.faults;

import io.kringle.ring.Id;
import io.kringle.sim.Cluster;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Machine;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;

/** Injects network faults into a simulation: loss, duplication, reordering and partitions. */
final class LinkFaults {
  private static final Duration MIN_DURATION = Duration.ofMillis(200);
  private static final Duration MAX_DURATION = Duration.ofSeconds(100);
  private static final double MAX_LOSS = 0.3;
  private static final double MAX_DUPLICATION = 0.3;
  private static final double MAX_REORDERING = 0.5;
  private static final int MAX_LINKS = 20;

  private final RunContext context;
  private final Cluster<?> ring;
  private final SeededRandom random;
  private final SimulatedNetwork network;

  private record Link(Id from, Id to) {}

  LinkFaults(RunContext context, Cluster<?> ring) {
    this.context = context;
    this.ring = ring;
    this.random = context.faultRandom();
    this.network = context.simulation().network();
  }

  /** Returns the faults. Repeated entries are more likely. */
  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.LOSS, () -> disturb("lost", MAX_LOSS, network::lose)),
        new Fault(
            FaultKind.DUPLICATION, () -> disturb("doubled", MAX_DUPLICATION, network::duplicate)),
        new Fault(
            FaultKind.REORDERING, () -> disturb("overtaken", MAX_REORDERING, network::reorder)),
        new Fault(FaultKind.PARTITION, this::cutSomeLinks),
        new Fault(FaultKind.PARTITION, this::cutSomeLinks),
        new Fault(FaultKind.PARTITION, () -> isolate(true, false)),
        new Fault(FaultKind.PARTITION, () -> isolate(false, true)),
        new Fault(FaultKind.PARTITION, () -> isolate(true, true)),
        new Fault(
            FaultKind.PARTITION,
            () -> divide(random.some(ids(), random.between(1, Math.max(1, ids().size() - 1))))),
        new Fault(FaultKind.PARTITION, () -> divide(random.some(ids(), (ids().size() + 1) / 2))),
        new Fault(FaultKind.PARTITION, () -> divide(stretch())));
  }

  void restore() {
    network.heal();
    network.lose(0);
    network.duplicate(0);
    network.reorder(0);
  }

  private Duration duration() {
    return random.between(MIN_DURATION, MAX_DURATION);
  }

  private void disturb(String how, double max, DoubleConsumer degree) {
    double share = random.upTo(max);
    Duration duration = duration();
    context.log(
        String.format(
            Locale.ROOT,
            "%.1f %% of messages are %s for %d ms",
            100 * share,
            how,
            duration.toMillis()));
    degree.accept(share);
    context.after(duration, () -> degree.accept(0));
  }

  private List<Id> ids() {
    return Stream.<Machine>concat(ring.members().stream(), ring.clients().stream())
        .map(process -> process.self().id())
        .toList();
  }

  private void cutSomeLinks() {
    int count = random.between(1, MAX_LINKS);
    boolean both = random.chance(0.5);
    List<Link> ways = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<Id> ends = random.some(ids(), 2);
      add(ways, ends.get(0), ends.get(1), true, both);
    }
    cut(count + " links, " + (both ? "in both directions" : "one way"), ways);
  }

  /** Cuts the incoming links of one node, its outgoing links, or both. */
  private void isolate(boolean deaf, boolean mute) {
    Id one = random.pick(ids());
    List<Link> ways = new ArrayList<>();
    for (Id other : ids()) {
      if (!other.equals(one)) {
        add(ways, other, one, deaf, mute);
      }
    }
    String how = deaf && mute ? "is cut off" : deaf ? "is deaf" : "is mute";
    cut(one.brief() + ", which " + how, ways);
  }

  /** Returns a random number of consecutive ids. */
  private List<Id> stretch() {
    List<Id> circle = ids().stream().sorted().toList();
    int first = random.between(0, circle.size() - 1);
    int size = random.between(1, circle.size());
    List<Id> stretch = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      stretch.add(circle.get((first + i) % circle.size()));
    }
    return stretch;
  }

  /** Partitions one side from the rest, in one or both directions. */
  private void divide(List<Id> side) {
    boolean both = random.chance(0.75);
    List<Link> ways = new ArrayList<>();
    for (Id one : side) {
      for (Id other : ids()) {
        if (!side.contains(other)) {
          add(ways, one, other, true, both);
        }
      }
    }
    cut(
        "%s from the others, %s: %s"
            .formatted(
                side.size() + " nodes",
                both ? "in both directions" : "outgoing links only",
                side.stream().map(Id::brief).toList()),
        ways);
  }

  private static void add(List<Link> ways, Id from, Id to, boolean there, boolean back) {
    if (there) {
      ways.add(new Link(from, to));
    }
    if (back) {
      ways.add(new Link(to, from));
    }
  }

  private void cut(String what, List<Link> ways) {
    Duration duration = duration();
    context.log("cut for " + duration.toMillis() + " ms: " + what);
    ways.forEach(way -> network.cut(way.from(), way.to()));
    context.after(duration, () -> ways.forEach(way -> network.join(way.from(), way.to())));
  }
}
