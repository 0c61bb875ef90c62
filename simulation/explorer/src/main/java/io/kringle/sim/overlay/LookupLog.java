package io.kringle.sim.overlay;

import io.kringle.ring.Id;
import io.kringle.sim.Distribution;
import io.kringle.sim.Report;
import io.kringle.testkit.Simulation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Records the outcomes of simulated key lookups. For delivered lookups it keeps only statistics.
 *
 * <p>Invariant: {@code open} holds the undelivered lookups in the order of their start.
 */
final class LookupLog {
  /** The maximum number of failed lookups that are reported by number. */
  private static final int MAX_ASTRAY = 5;

  private final Simulation simulation;
  private final Map<Integer, Begun> open = new LinkedHashMap<>();
  private final List<Integer> hops = new ArrayList<>();
  private final List<Double> ratios = new ArrayList<>();
  private final List<Integer> astray = new ArrayList<>();
  private int begun;
  private int late;
  private int misdelivered;
  private double delays;
  private double directs;

  private record Begun(Id by, long at) {}

  LookupLog(Simulation simulation) {
    this.simulation = simulation;
  }

  void begin(int number, Id by) {
    begun++;
    open.put(number, new Begun(by, simulation.now()));
  }

  boolean hasOpen() {
    return !open.isEmpty();
  }

  /** Records a delivery, possibly repeated, at the owner of the key. */
  void arrived(int number, Id at, int hopsMade) {
    Begun lookup = open.remove(number);
    if (lookup == null) {
      return;
    }
    long delay = simulation.now() - lookup.at;
    if (delay > Lookup.MAX_DURATION.toNanos()) {
      late++;
      wentAstray(number);
      return;
    }
    hops.add(hopsMade);
    if (!at.equals(lookup.by)) {
      long nearest = simulation.direct(lookup.by, at);
      delays += delay;
      directs += nearest;
      ratios.add((double) delay / nearest);
    }
  }

  void misdelivered(int number) {
    misdelivered++;
    wentAstray(number);
  }

  private void wentAstray(int number) {
    if (astray.size() < MAX_ASTRAY) {
      astray.add(number);
    }
  }

  /** Adds the figures to a report. {@code lives} tells whether the origin of a lookup is alive. */
  void describe(Predicate<Id> lives, Report report) {
    List<Integer> lost =
        open.entrySet().stream()
            .filter(each -> lives.test(each.getValue().by))
            .map(Map.Entry::getKey)
            .toList();
    lost.forEach(this::wentAstray);
    Distribution counts = Distribution.of(hops);
    Distribution stretches = Distribution.of(ratios);
    report
        .add("lookups", begun)
        .add("lost", lost.size() + late, "lookups that did not arrive within 30 s")
        .add(
            "misdelivered",
            misdelivered,
            "lookups that arrived at a node other than the key's owner")
        .add("issuer_died", open.size() - lost.size(), "lookups lost because their sender died")
        .add("hops_mean", counts.mean(), "hops per lookup")
        .add("hops_p99", (int) counts.p99())
        .add("hops_max", (int) counts.max())
        .add(
            "stretch",
            directs == 0 ? 0 : delays / directs,
            "lookup latency divided by the latency of a direct message")
        .add("stretch_p50", stretches.p50())
        .add("stretch_p90", stretches.p90());
  }

  /** Returns the numbers of the first misdelivered or lost lookups, after {@link #describe}. */
  List<Integer> astray() {
    return astray.stream().distinct().toList();
  }
}
